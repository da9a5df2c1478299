/**
 * Plans the race at the end of a lock: its holder sends DEL, the lock expires while the command is on its way, and another client takes
 * the lock. A program that releases with a script that compares its token has no such race.
 *
 * @module
 */
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { hasTrait } from '../../store/kv/execution/usage.js';
import { type ProgramCall, sharesKey } from './calls.js';
import type { SeenRun } from './fault-steps.js';
import { keyPatternOf, narrowAddress } from './order-steps.js';
import type { Site } from './sites.js';
import { faultLine, RANK, type SearchStep } from './step.js';

/** The run waits until the lock has expired, so longer locks are left out. */
const LONGEST_LOCK_MS = 5_000;
/** Time after the expiry in which the other client can take the lock. At most half the time of the lock, which must not expire again. */
const TAKEOVER_MS = 500;

/** Returns the time for which `SET … NX` with an expiry has taken a lock. Null for other calls. */
function lockMsOf({ event: { args, reply }, main, transaction }: ProgramCall): number | null {
  if (transaction !== null || reply?.type !== 'status') return null;
  const { stores, ttlMs } = commandNamed(main.name) ?? {};
  const words = args.slice(1);
  return stores?.(words)?.condition === 'if-missing' ? (ttlMs?.(words) ?? null) : null;
}

export function lockSteps({ calls }: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): readonly SearchStep[] {
  const isDelete = ({ main, transaction }: ProgramCall): boolean =>
    transaction === null && hasTrait(commandNamed(main.name) ?? {}, 'deletes-key');
  const deletes = calls.filter(isDelete);
  const takes = calls.filter(call => (lockMsOf(call) ?? Number.POSITIVE_INFINITY) <= LONGEST_LOCK_MS);
  const steps = new Map<Site, SearchStep>();
  for (const take of takes) {
    const { connection, atMs } = take.event;
    const [release, next] = deletes.filter(call => call.event.atMs >= atMs && sharesKey(call, take));
    const site = release && sites.get(release);
    if (release?.event.connection !== connection || site === undefined || steps.has(site)) continue;
    const isRival = (call: ProgramCall): boolean =>
      call.event.connection !== connection &&
      call.event.atMs >= atMs &&
      call.isWrite &&
      sharesKey(call, take);
    if (!calls.some(isRival)) continue;
    const lockMs = lockMsOf(take) ?? 0;
    const leftMs = Math.max(0, atMs + lockMs - release.event.atMs);
    const withinMs = 10 * Math.ceil((leftMs + Math.min(TAKEOVER_MS, lockMs / 2)) / 10);
    const address = narrowAddress(release, calls);
    const until = { name: release.main.name, key: keyPatternOf(release) };
    // The other client must still have the lock when the first DEL arrives.
    const waits = { kind: 'hold', until, untilPlace: address.place, withinMs: 2 * withinMs } as const;
    steps.set(site, {
      kind: 'order',
      site,
      rank: RANK.promising,
      before: [],
      line: faultLine({ kind: 'hold', until: null, withinMs }, address),
      otherwise: null,
      beside: next === undefined ? [] : [faultLine(waits, narrowAddress(next, calls))],
    });
  }
  return [...steps.values()];
}
