/**
 * Says what each fault did in a run, and what a program needs to survive it.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import type { CallEvent, ClientEffect, ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { errorCodeOf } from '../../../src/contract/calls/recorded-reply.ts';
import { callsIn, callsMatching, type ProgramCall } from '../search/calls.ts';
import { DEAD_MASTER, NODE_LINES } from '../search/node-lines.ts';
import { callText } from '../search/race.ts';

export interface Cause {
  /** A sentence about `call`, without a full stop. */
  readonly text: (call: string) => string;
  readonly advice: string;
  /** The error that later calls get until the client reacts. */
  readonly error?: string;
}

export const RESTORE_STATE =
  'Restore the state of a connection after a reconnect, such as its WATCH, its database and its subscriptions, and add no listener twice';
const CONFIRM =
  'Confirm a write that must not be lost with WAIT 1, and check the reply: a store without a replica replies 0';
const EXPIRY = 'A key with a TTL can end between any two calls';
export const NOTICE_LOSS =
  'Let a renewal fail if the lock is missing or has another token, and stop the work then';
export const TIME_OUT = 'Give each call a timeout, and reconnect after it';
export const MAKE_ATOMIC =
  'Make the calls that belong together atomic, with a script or with WATCH and MULTI';
export const SETTLE_CALLS = 'When a connection breaks, reject or resend every call that waits on it';
const RESET_PARSER =
  'Upgrade the client: when a connection breaks, the client must discard the bytes that it has not parsed yet';
const RETRY = 'Retry the command after a pause: it was not executed';
export const CHECK_OUTCOME = 'After a lost reply, check whether the command was executed';

const EVENTS: Readonly<Record<CallEvent, Cause>> = {
  'break-others': { text: call => `The other connections broke before ${call}`, advice: RESTORE_STATE },
  'silence-others': {
    text: call => `The other connections stayed open, but received nothing from ${call} on`,
    advice: 'Send PING on idle connections, with a timeout, and reconnect after it',
  },
  'cut-message': {
    text: call => `The connections of the subscribers broke in the middle of a message, from ${call} on`,
    advice: RESET_PARSER,
  },
  outage: {
    text: call =>
      `All connections broke before ${call}, and for a moment new ones were accepted and closed at once, as by a proxy`,
    advice: RESTORE_STATE,
  },
  'long-outage': {
    text: call => `The store was away for some seconds from ${call} on, as during a restart or a failover`,
    advice: 'Keep reconnecting for as long as the program runs, or end the program when its client gives up',
  },
  loading: {
    text: call => `From ${call} on, the store replied LOADING for a second, as after a restart`,
    advice: RETRY,
    error: 'LOADING',
  },
  noscript: {
    text: call => `All connections broke before ${call}, and the script cache was empty afterwards`,
    advice: 'After NOSCRIPT, load the script again and repeat the call',
    error: 'NOSCRIPT',
  },
  readonly: {
    text: call => `From ${call} on, the open connections led to a replica`,
    advice: 'Reconnect after READONLY, and repeat the write',
    error: 'READONLY',
  },
  'second-request': { text: call => `A second request came before ${call}`, advice: MAKE_ATOMIC },
  crash: {
    text: call => `The process was killed before ${call} was executed`,
    advice:
      'Make writes that belong together in one step, with MULTI or a script, or finish them after a restart',
  },
  evict: {
    text: call => `The first key of ${call} was evicted before the call was executed`,
    advice: 'Handle a missing key, or run Redis with maxmemory-policy noeviction',
  },
  expire: { text: call => `A key of ${call} expired before the call was executed`, advice: EXPIRY },
  'last-moment': { text: call => `A key of ${call} had a TTL of 0`, advice: EXPIRY },
  takeover: {
    text: call => `A lock expired, and another client took it before ${call}`,
    advice: NOTICE_LOSS,
  },
  rollback: { text: call => `A failover lost ${call} after it was acknowledged`, advice: CONFIRM },
  'rollback-batch': {
    text: call =>
      `A failover lost ${call}, and the next writes of its connection, after they were acknowledged`,
    advice: CONFIRM,
  },
  replica: {
    text: call => `Reads on connections that had sent READONLY did not see ${call}`,
    advice: 'Read your own writes at the primary, or confirm them with WAIT first',
  },
};

export function causeOf(effect: ClientEffect): Cause {
  switch (effect.kind) {
    case 'cause':
      return EVENTS[effect.event];
    case 'hold':
      return { text: call => `${call} was slow to reach the store`, advice: MAKE_ATOMIC };
    case 'delay':
    case 'slow':
      return {
        text: call => `The reply to ${call} was late`,
        advice:
          'Other clients, messages and TTLs go on while a reply is on its way: listen before you ask, and make a read and its write atomic',
      };
    case 'run': {
      if (effect.line === DEAD_MASTER.line)
        return {
          text: call => `The master died before ${call}, and stayed dead while another node took over`,
          advice: 'After a lost connection, ask the other nodes for the master, and subscribe again there',
        };
      const what = NODE_LINES.includes(effect.line) ? 'A restart or a failover' : `«${effect.line}»`;
      return { text: call => `${what} came before ${call}`, advice: RESTORE_STATE };
    }
    case 'break':
    case 'lose-packet':
      if (effect.kind === 'break' && effect.at === 'after')
        return { text: call => `The connection broke after the reply to ${call}`, advice: RESTORE_STATE };
      if (effect.kind === 'break' && effect.at === 'amid')
        return {
          text: call => `The connection broke in the middle of the reply to ${call}`,
          advice: RESET_PARSER,
        };
      return { text: call => `The connection broke before the reply to ${call}`, advice: CHECK_OUTCOME };
    case 'lose-reply':
    case 'silence':
      return { text: call => `The connection stayed open without a reply from ${call} on`, advice: TIME_OUT };
    case 'lose-command':
      return { text: call => `${call} never reached the store`, advice: RETRY };
    case 'error':
      return {
        text: call => `${call} got the error ${effect.code}`,
        advice: effect.code === 'TIMEOUT' ? CHECK_OUTCOME : RETRY,
      };
    case 'no-connections':
      return { text: () => 'New connections were refused', advice: 'Connect again after a pause' };
  }
}

/** Returns the call that the fault waited for. The record marks only calls that got an error or were held, and these may be later ones. */
export function targetCallOf(
  { id, commands, after = 0, probability, effect }: ClientFault,
  calls: readonly ProgramCall[],
): ProgramCall | undefined {
  // The record lacks a call whose process was killed, and a later one may come from the restarted program.
  if (effect.kind === 'cause' && effect.event === 'crash') return undefined;
  const marked = calls.find(({ event }) => event.fault === id || event.held?.fault === id);
  const awaited = commands === null || probability < 1 ? undefined : callsMatching(commands, calls)[after];
  return effect.kind === 'cause' ? (awaited ?? marked) : (marked ?? awaited);
}

/** Names a call that the record lacks. */
export const awaitedText = ({ commands }: ClientFault): string =>
  `${commands?.name?.toUpperCase() ?? '*'} ${commands?.key ?? '…'}`;

/**
 * Returns two lines for each fault such as `clients cause rollback at next set`: what it did, and its call.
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
    const call = targetCallOf(fault, calls);
    if (effect.kind !== 'cause' || (call === undefined && effect.event !== 'crash')) return [];
    const { text, error } = causeOf(effect);
    const { length } = events.filter(
      event =>
        event.kind === 'call' && event.atMs >= (call?.event.atMs ?? 0) && errorCodeOf(event.reply) === error,
    );
    const errors = length === 0 ? '' : ` (${plainCount(length, 'call')} got ${error})`;
    return [
      `${text('this call')}${errors}:`,
      `  ${call === undefined ? awaitedText(fault) : callText(call)}`,
    ];
  });
}
