/**
 * Plans the orders that no pair of calls in the run without faults shows.
 *
 * @module
 */
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { callsMatching, type ProgramCall, sharesKey } from './calls.ts';
import type { SeenRun } from './plan-faults.ts';
import { clientAddress, keyPatternOf, narrowAddress } from './plan-orders.ts';
import { faultLine, type PlannedFault, RANK } from './planned-fault.ts';
import { type Site, scriptOf } from './sites.ts';

const LOCK_WAIT_MS = [300, 2_000] as const;
const RETRY_WAIT_MS = 1_000;

/** Whether the command stores a key only if it is missing, as one does that takes a lock. */
export const storesIfMissing = ([name = '', ...args]: readonly string[]): boolean =>
  /^setnx$/i.test(name) ||
  (/^set$/i.test(name) && commandNamed(name)?.stores?.(args)?.condition === 'if-missing');

export const takesLock = ({ event }: ProgramCall): boolean => storesIfMissing(event.args);

/**
 * Holds the call that takes a lock while the rest of the program runs. A request may have checked something outside Redis before it, and
 * a later request that finds the work done makes no call at all.
 */
export function planLateLocks(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): readonly PlannedFault[] {
  const steps = new Map<Site, PlannedFault>();
  for (const [call, site] of sites) {
    if (steps.has(site) || !takesLock(call)) continue;
    const [minMs, maxMs] = LOCK_WAIT_MS;
    const restMs = (run.endedAtMs ?? 0) - call.event.atMs;
    const withinMs = Math.min(maxMs, minMs + 100 * Math.ceil(Math.max(0, restMs) / 100));
    const inClient = clientAddress(call, run);
    const where = inClient === null ? {} : ({ inClient: true } as const);
    const line = faultLine(
      { kind: 'hold', until: null, withinMs, ...where },
      inClient ?? narrowAddress(call, run.calls),
    );
    steps.set(site, {
      aim: JSON.stringify([site.id, 'late lock']),
      kind: 'order',
      site,
      rank: RANK.usual,
      line,
    });
  }
  return [...steps.values()];
}

/** Lets another client write between a write whose reply was lost and its retry. @param run has lost one reply */
export function planAroundRetry(
  { calls, before }: SeenRun,
  sites: ReadonlyMap<ProgramCall, Site>,
): readonly PlannedFault[] {
  const lost = calls.find(
    ({ event, isWrite }) => isWrite && event.fault !== null && event.outcome === 'done' && !event.reply,
  );
  const site = lost && sites.get(lost);
  if (lost === undefined || site === undefined) return [];
  const wordsOf = ({ event, commands }: ProgramCall): string => JSON.stringify([event.args, commands]);
  // A retry comes over a connection that has made no call before.
  const earlier = new Set(calls.slice(0, calls.indexOf(lost) + 1).map(({ event }) => event.connection));
  const retry = calls.find(call => !earlier.has(call.event.connection) && wordsOf(call) === wordsOf(lost));
  if (retry === undefined) return [];
  const own = [lost, retry].map(({ event }) => event.connection);
  const rivals = calls
    .slice(calls.indexOf(lost))
    .filter(call => call.isWrite && !own.includes(call.event.connection) && sharesKey(call, lost));
  const rival = rivals.find(call => wordsOf(call) !== wordsOf(lost));
  if (rival === undefined) return [];
  // The run has two faults: one loses the reply, and this one holds the retry. A call that the first fault hits is not counted by the
  // second. For example, if the third SET loses its reply, the retry is the fourth SET of the run, but the third one that the hold counts.
  const { pattern } = narrowAddress(retry, calls);
  const place = callsMatching(pattern, calls).indexOf(lost) + 1;
  const until = { name: rival.main.name, key: keyPatternOf(rival) };
  const line = faultLine({ kind: 'hold', until, withinMs: RETRY_WAIT_MS }, { pattern, place });
  const aim = JSON.stringify([site.id, 'retry']);
  // Job queues retry many scripts, and most of these recognise a retry.
  const rank = scriptOf(lost) === '' ? RANK.next : RANK.promising;
  return [{ id: aim, aim, kind: 'order', site, rank, before, line }];
}
