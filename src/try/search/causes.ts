/**
 * Says what a fault such as `clients cause rollback at next set` did in a run. No finding explains these faults, and their names say little.
 *
 * @module
 */
import { plainCount } from '../../base/text/count.js';
import type { CallEvent, ClientFault } from '../../check/calls/client-fault.js';
import type { RecordedEvent } from '../../check/calls/recorded-call.js';
import { errorCodeOf } from '../../check/calls/recorded-reply.js';
import { callsIn, callsMatching, type ProgramCall } from './calls.js';
import { callText } from './race.js';

const TEXTS: Readonly<Record<CallEvent, string>> = {
  'break-others': 'The other connections broke before this call',
  'silence-others': 'The other connections stayed open, but received nothing from this call on',
  outage: 'All connections broke before this call, and new ones were refused for a moment',
  noscript: 'All connections broke before this call, and the script cache was empty afterwards',
  readonly: 'From this call on, the open connections led to a replica',
  crash: 'The process was killed before this call was executed',
  evict: 'The first key of this call was evicted before the call was executed',
  rollback: 'A failover lost this write after it was acknowledged',
  'rollback-batch':
    'A failover lost this write, and the next ones of its connection, after they were acknowledged',
  replica: 'Reads on connections that had sent READONLY did not see this write',
};

/** Errors that later calls get until the client reacts. */
const ERRORS: Readonly<Partial<Record<CallEvent, string>>> = { noscript: 'NOSCRIPT', readonly: 'READONLY' };

/** Returns the call that the fault waited for. The record marks only calls that got an error or were held, and these may be later ones. */
function callOf(
  { id, commands, after = 0, probability }: ClientFault,
  calls: readonly ProgramCall[],
): ProgramCall | undefined {
  const awaited = commands === null || probability < 1 ? undefined : callsMatching(commands, calls)[after];
  return awaited ?? calls.find(({ event }) => event.fault === id || event.held?.fault === id);
}

/**
 * Returns two lines for each such fault: what it did, and its call.
 *
 * @param faults the faults that have struck
 */
export function causesIn(
  faults: readonly ClientFault[],
  events: readonly RecordedEvent[],
): readonly string[] {
  const calls = callsIn(events);
  return faults.flatMap(fault => {
    const { effect } = fault;
    // The record lacks a call whose process was killed, and a later one may come from the restarted program.
    if (effect.kind === 'cause' && effect.event === 'crash') {
      const { name = null, key = null } = fault.commands ?? {};
      return [`${TEXTS.crash}:`, `  ${name?.toUpperCase() ?? '*'} ${key ?? '…'}`];
    }
    const call = callOf(fault, calls);
    if (effect.kind !== 'cause' || call === undefined) return [];
    const code = ERRORS[effect.event];
    const { length } = events.filter(
      event =>
        event.kind === 'call' &&
        code !== undefined &&
        event.atMs >= call.event.atMs &&
        errorCodeOf(event.reply) === code,
    );
    const errors = length === 0 ? '' : ` (${plainCount(length, 'call')} got ${code})`;
    return [`${TEXTS[effect.event]}${errors}:`, `  ${callText(call)}`];
  });
}
