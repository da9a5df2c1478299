/**
 * Plans the faults in which a lock expires and another client takes it. Timing decides which client gets a lock first. So the search checks
 * whether a run has had the rival at the renewal, and otherwise tries again, with both orders in turn.
 *
 * @module
 */
import { isEmptyReply } from '../../../src/contract/calls/recorded-reply.ts';
import { type ProgramCall, sharesKey } from './calls.ts';
import { memoized } from './grouping.ts';
import { isDelete } from './lock-releases.ts';
import { takesLock } from './plan-extra-orders.ts';
import { cause, planStrike, type SeenRun, strike } from './plan-faults.ts';
import { keyPatternOf, narrowAddress } from './plan-orders.ts';
import { faultLine, type PlannedFault, RANK } from './planned-fault.ts';
import { type Site, scriptOf } from './sites.ts';

const NO_VISIT =
  'no other client took and freed a lock while its renewal was held, although one waits for it without faults';
const MAX_TRIES = 8;
const TRIES_FOR_LATE_RIVAL = 4;
const OVERTAKE_WITHIN_MS = 1_000;
/** A renewal is held for half a second. That is enough for a rival that asks within this time, and keeps the lock no longer. */
const BRIEF_MS = 200;

type Calls = readonly ProgramCall[];

const isGranted = ({ event }: ProgramCall): boolean => !isEmptyReply(event.reply);
const isSameClient = (a: ProgramCall, b: ProgramCall): boolean => a.event.connection === b.event.connection;
const before = (call: ProgramCall, calls: Calls): Calls => calls.slice(0, calls.indexOf(call));
const after = (call: ProgramCall, calls: Calls): Calls => calls.slice(calls.indexOf(call) + 1);
const takesFor = (call: ProgramCall, calls: Calls): Calls =>
  calls.filter(other => sharesKey(other, call) && takesLock(other));
const rivalTakes = (call: ProgramCall, calls: Calls): Calls =>
  takesFor(call, calls).filter(other => !isSameClient(other, call));

/** Returns the same client's next call for this lock. */
const nextUse = (call: ProgramCall, calls: Calls): ProgramCall | undefined =>
  after(call, calls).find(
    other => isSameClient(other, call) && sharesKey(other, call) && other.event.outcome !== 'refused',
  );

const followsSoon = (first: ProgramCall, second?: ProgramCall): boolean =>
  second !== undefined && second.event.atMs - first.event.atMs <= BRIEF_MS;

/** Returns the call with which this client has taken the lock, if it is the owner. */
function ownTake(call: ProgramCall, calls: Calls): ProgramCall | undefined {
  const take = takesFor(call, before(call, calls)).findLast(isGranted);
  return take !== undefined && isSameClient(take, call) ? take : undefined;
}

/** Whether the call concerns a lock that its connection has taken, and that another connection asks for later. */
export const holdsWantedLock = (call: ProgramCall, calls: Calls): boolean =>
  ownTake(call, calls) !== undefined && rivalTakes(call, after(call, calls)).length > 0;

/** Whether the owner of a lock goes on with it after this script. */
const renews = (call: ProgramCall, calls: Calls): boolean =>
  scriptOf(call) !== '' && nextUse(call, calls) !== undefined;

const lockKeysIn = memoized(
  ({ calls }: SeenRun) => new Set(calls.filter(takesLock).flatMap(({ keys }) => keys)),
);

const takeoverAt = (call: ProgramCall) => strike('first', RANK.promising, cause('takeover'), call);

/** Lets a lock expire while its DEL or its renewal is on its way. @param own the calls of the site at which a key has a TTL */
export function planTakeover(site: Site, own: Calls, run: SeenRun): readonly PlannedFault[] {
  const { calls } = run;
  const uses = own.filter(
    each => each.keys.some(key => lockKeysIn(run).has(key)) && (isDelete(each) || renews(each, calls)),
  );
  const call = uses.find(each => holdsWantedLock(each, calls)) ?? uses.find(each => !isDelete(each));
  if (call === undefined) return [];
  return isDelete(call) ? planStrike('order', site, takeoverAt(call), run) : planAtRenewal(site, call, run);
}

function planAtRenewal(site: Site, renewal: ProgramCall, run: SeenRun): readonly PlannedFault[] {
  const { calls } = run;
  const take = ownTake(renewal, calls);
  const [laterTake] = rivalTakes(renewal, after(renewal, calls));
  const granted = rivalTakes(renewal, calls).filter(isGranted);
  const first = laterTake === undefined ? granted.at(-1) : take;
  if (take === undefined || first === undefined) return [];
  const until = { name: take.main.name, key: keyPatternOf(take) };
  const swap = faultLine({ kind: 'hold', until, withinMs: OVERTAKE_WITHIN_MS }, narrowAddress(first, calls));
  // If the owner overtakes its rival, the calls of the rival no longer come before the renewal.
  const overtaken = new Set(
    first === take ? [] : after(first, calls).filter(each => isSameClient(each, first)),
  );
  const [step] = planStrike('expire', site, takeoverAt(renewal), {
    ...run,
    calls: calls.filter(each => !overtaken.has(each)),
  });
  if (step === undefined) return [];
  const isEager = laterTake !== undefined && !isGranted(laterTake) && followsSoon(renewal, laterTake);
  const isBrief = granted.every(each => followsSoon(each, nextUse(each, calls)));
  const tryNumber = (number: number, swaps: boolean): PlannedFault => ({
    ...step,
    ...(number > 1 && { rank: RANK.next }),
    before: swaps ? [...run.before, swap] : run.before,
    isAlone: true,
    missIn: seen => {
      // A client that starts only after the other has its lock can never overtake it.
      if (first !== take && seen.some(each => takesLock(each) && each.event.held?.isOvertaken === false))
        return null;
      const rival = rivalIn(seen, scriptOf(renewal));
      if (rival === 'visited' || (rival === 'stayed' && !isBrief)) return null;
      // A rival that is always late may wait for the reply to the renewal. That is no reason for a doubt.
      if (rival === 'late')
        return isEager && number < TRIES_FOR_LATE_RIVAL ? { next: tryNumber(number + 1, swaps) } : null;
      return {
        ...(number < MAX_TRIES && { next: tryNumber(number + 1, rival === 'absent' ? !swaps : swaps) }),
        ...(isEager && { doubt: NO_VISIT }),
      };
    },
  });
  return [tryNumber(1, first !== take)];
}

/** Says what the rival did while the fault held this script. `absent`: it never asked again, or the fault has held no such call. */
function rivalIn(calls: Calls, script: string): 'visited' | 'stayed' | 'late' | 'absent' {
  const held = calls.find(each => each.event.held != null && scriptOf(each) === script);
  if (held === undefined) return 'absent';
  const { atMs } = held.event;
  const takes = rivalTakes(held, calls).filter(
    ({ event }) => event.atMs >= atMs - (held.event.held?.forMs ?? 0),
  );
  const take = takes.find(each => isGranted(each) && each.event.atMs <= atMs);
  if (take === undefined) return takes.length > 0 ? 'late' : 'absent';
  return (nextUse(take, calls)?.event.atMs ?? atMs) <= atMs ? 'visited' : 'stayed';
}
