/**
 * Plans the faults at the end of a TTL. They do not wait for it, so its length does not matter.
 *
 * @module
 */
import type { ExpiryEvent } from '../../check/calls/client-fault.js';
import { isEmptyReply } from '../../check/calls/recorded-reply.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { hasTrait } from '../../store/kv/execution/usage.js';
import { type ProgramCall, sharesKey } from './calls.js';
import { takesLock } from './plan-extra-orders.js';
import { planStrike, type SeenRun, spread } from './plan-faults.js';
import { type PlannedFault, RANK } from './planned-fault.js';
import type { Site } from './sites.js';

const cause = (event: ExpiryEvent) => ({ kind: 'cause', event }) as const;

const isDelete = ({ main, transaction }: ProgramCall): boolean =>
  transaction === null && hasTrait(commandNamed(main.name) ?? {}, 'deletes-key');

/** Whether the call frees a lock that its connection has taken, and that another connection asks for later. */
function freesWantedLock(call: ProgramCall, calls: readonly ProgramCall[]): boolean {
  const { connection } = call.event;
  const at = calls.indexOf(call);
  const isTake = (other: ProgramCall): boolean =>
    other !== call && sharesKey(other, call) && takesLock(other);
  const own = calls.slice(0, at).findLast(other => isTake(other) && !isEmptyReply(other.event.reply));
  return (
    own?.event.connection === connection &&
    calls.slice(at).some(other => isTake(other) && other.event.connection !== connection)
  );
}

/** Lets a lock expire while its DEL is on its way. @param own the calls of the site at which a key has a TTL */
export function planTakeover(site: Site, own: readonly ProgramCall[], run: SeenRun): readonly PlannedFault[] {
  const deletes = new Set(own.filter(isDelete));
  const calls = deletes.size === 0 ? [] : run.calls.filter(each => deletes.has(each) || takesLock(each));
  const call = [...deletes].find(each => freesWantedLock(each, calls));
  return planStrike(
    'order',
    site,
    { name: 'first', rank: RANK.promising, effect: cause('takeover'), call },
    run,
  );
}

/** @param own the calls of the site at which a key has a TTL */
export function planExpiries(site: Site, own: readonly ProgramCall[], run: SeenRun): readonly PlannedFault[] {
  const [first] = own;
  // The key ends anyway.
  if (first === undefined || isDelete(first)) return [];
  const script = own.find(({ main, transaction }) => transaction === null && main.name.startsWith('eval'));
  return [
    { name: 'first', rank: RANK.usual, effect: cause('last-moment'), call: script },
    ...spread(first.isWrite ? own : [first], cause('expire'), first.isWrite ? RANK.usual : RANK.further),
  ].flatMap(strike => planStrike('expire', site, strike, run));
}
