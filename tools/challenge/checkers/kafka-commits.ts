/**
 * Judges committed offsets. The rules are weak on purpose: a node may return an old offset, or keep the last commit instead of the highest.
 *
 * @module
 */
import { isOk, type NodeCall } from './call.ts';
import { faultOf, type RuleViolation } from './check-result.ts';

/** Number of lookups that must all miss a commit. */
const MIN_LOOKUPS = 3;

interface Lookup {
  readonly key: string;
  readonly offset: number | undefined;
  readonly call: NodeCall;
}

/** @param highest highest known offset by key */
export function commitFaults(
  calls: readonly NodeCall[],
  highest: ReadonlyMap<string, number>,
): readonly (RuleViolation | null)[] {
  const lookups = calls
    .filter(call => call.f === 'assign' && isOk(call) && typeof call.output === 'object')
    .flatMap(call =>
      (call.value as readonly string[]).map(
        (key): Lookup => ({ key, call, offset: (call.output as Readonly<Record<string, number>>)[key] }),
      ),
    );
  return [lostCommits(calls, lookups), inventedCommits(calls, lookups, highest)];
}

function lostCommits(calls: readonly NodeCall[], lookups: readonly Lookup[]): RuleViolation | null {
  if (lookups.some(({ offset = 0 }) => offset > 0)) return null;
  // A poll is acknowledged only after the commit of its offsets.
  const commits = new Map<string, NodeCall>();
  for (const call of calls.filter(one => one.f === 'poll' && isOk(one))) {
    const polled = call.output as Readonly<Record<string, readonly (readonly [number, unknown])[]>>;
    for (const [key, pairs] of Object.entries(polled)) {
      const place = `${call.node} ${key}`;
      if (!commits.has(place) && pairs.some(([offset]) => offset > 0)) commits.set(place, call);
    }
  }
  const missed = lookups.flatMap(({ key, call }) => {
    const commit = commits.get(`${call.node} ${key}`);
    return commit !== undefined && commit.returnNs < call.callNs ? [{ key, call, commit }] : [];
  });
  return faultOf('lost-commit', missed.length < MIN_LOOKUPS ? [] : missed, ({ key, call, commit }) => ({
    text: `a client committed the offsets that it had polled from key ${key}, but list_committed_offsets never returned a committed offset`,
    calls: [commit, call],
  }));
}

function inventedCommits(
  calls: readonly NodeCall[],
  lookups: readonly Lookup[],
  highest: ReadonlyMap<string, number>,
): RuleViolation | null {
  const unsure = calls.filter(({ f, outcome }) => f === 'send' && outcome === 'unknown');
  const unsureKeys = new Set(unsure.map(({ value }) => (value as readonly string[])[0]));
  // As in Kafka, a program may return the offset after the committed one.
  const beyond = lookups.filter(
    ({ key, offset = 0 }) => !unsureKeys.has(key) && offset > (highest.get(key) ?? 0) + 1,
  );
  return faultOf('invented-commit', beyond, ({ key, offset, call }) => ({
    text: `list_committed_offsets returned ${offset} for key ${key}, but no message of that key has so high an offset`,
    calls: [call],
  }));
}
