/**
 * Clients compete for one lock, and each holder takes a fencing token. The TTL is far longer than the probe, so only a release frees the lock.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import { type Operation, stepOf } from '../../history/history.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient, Words } from '../probe-client.ts';
import { endedBefore, endNs, type ProbeCalls, type Scene } from '../scene.ts';

const CLIENTS = 3;
const ATTEMPTS = 12;
const TTL_MS = 600_000;
const TAKE =
  "if redis.call('set', KEYS[1], 1, 'nx', 'px', ARGV[1]) then return redis.call('incr', KEYS[2]) end return 0";

function acquire(probe: Probe, client: ProbeClient, hasTtl: boolean): Promise<Operation> {
  const lock = probe.key('lock');
  if (!hasTtl) return client.call('take', probe.chance(0.5) ? ['SETNX', lock, 1] : ['SET', lock, 1, 'NX']);
  if (probe.site.store.hasScripts && probe.chance(0.1))
    return client.call('take-with-token', ['EVAL', TAKE, 2, lock, probe.key('token'), TTL_MS], TTL_MS);
  const ttl = probe.random.pick<Words>([
    ['PX', TTL_MS],
    ['EX', TTL_MS / 1000],
  ]);
  return client.call('take', ['SET', lock, 1, 'NX', ...ttl], TTL_MS);
}

const isGranted = ({ ok, output }: Operation): boolean => ok === true && output !== null && output !== 0;

async function compete(probe: Probe, holdMs: number, hasTtl: boolean): Promise<void> {
  const client = await probe.open();
  for (let attempt = 0; attempt < ATTEMPTS && !probe.site.isStopping(); attempt++) {
    const taken = await acquire(probe, client, hasTtl);
    if (taken.ok !== true) return;
    await probe.dawdle(holdMs);
    if (!isGranted(taken)) continue;
    if (stepOf(taken) === 'take') await client.call('token', ['INCR', probe.key('token')]);
    // A second DEL could remove the lock of the next holder.
    if ((await client.call('release', ['DEL', probe.key('lock')])).ok !== true) return;
  }
}

async function play(probe: Probe): Promise<void> {
  const holdMs = probe.random.pick([2, 2, 2, 60]);
  const hasTtl = probe.chance(0.7);
  await Promise.all(Array.from({ length: CLIENTS }, () => compete(probe, holdMs, hasTtl)));
}

function check(calls: ProbeCalls, findings: Findings): void {
  checkTokens(calls.answered('token', 'take-with-token').filter(isGranted), findings);
  const attempts = calls.sent('take', 'take-with-token');
  const releases = calls.sent('release');
  const releaseOf = (taken: Operation): Operation | undefined =>
    releases.find(({ client, callNs }) => client === taken.client && callNs > taken.callNs);
  const mayPrecede = (first: Operation, second: Operation): boolean =>
    (releaseOf(first)?.callNs ?? Number.POSITIVE_INFINITY) < endNs(second);
  const mayBlock = (holder: Operation, attempt: Operation): boolean => {
    const release = releaseOf(holder);
    const isOver = release?.ok === true && endedBefore(release, attempt);
    return (holder.ok !== true || isGranted(holder)) && !endedBefore(attempt, holder) && !isOver;
  };
  if (mayHaveExpired(calls)) return;
  for (const attempt of attempts.filter(({ ok }) => ok === true)) {
    if (!isGranted(attempt)) {
      const earlier = calls.all.filter(call => !endedBefore(attempt, call));
      if (attempts.some(holder => mayBlock(holder, attempt))) findings.count('locks');
      else findings.accuse('locks', 'A client was denied a lock that nobody held.', earlier);
      continue;
    }
    findings.confirm('locks');
    const rival = attempts.find(
      other =>
        other !== attempt && isGranted(other) && !mayPrecede(other, attempt) && !mayPrecede(attempt, other),
    );
    if (rival === undefined) continue;
    const proof = [attempt, rival].flatMap(taken => [taken, releaseOf(taken) ?? taken]);
    findings.accuse('locks', 'Two clients held the lock at the same time.', proof);
  }
}

function mayHaveExpired({ all, trustsClocks }: ProbeCalls): boolean {
  if (!trustsClocks) return all.some(({ value }) => value !== undefined);
  const startNs = all[0]?.callNs ?? 0;
  return all.some(({ returnNs }) => (returnNs ?? 0) - startNs > (TTL_MS / 2) * 1e6);
}

function checkTokens(tokens: readonly Operation[], findings: Findings): void {
  for (const token of tokens) {
    const higher = tokens.find(
      other => endedBefore(other, token) && Number(other.output) >= Number(token.output),
    );
    if (higher !== undefined)
      findings.accuse('locks', 'A later holder got no higher fencing token.', [higher, token]);
  }
}

export const LOCK: Scene = { play, check };
