/**
 * The states of a wait at its node, and the table of their transitions. A state says what the node knows about the wait in the log, without the
 * record that is on its way.
 *
 * @module
 */
import type { WaitStatus } from '../../kv/waiters/wait-records.ts';

/**
 * - `new`: no log holds a record of the wait.
 * - `unsure`: a log may hold its first record, which claims nothing.
 * - `unsure-claiming`: a log may hold its first record, which claims what it finds.
 * - `waiting`: the state machine holds the wait, without a result.
 * - `postponed`: the state machine holds back a result. The wait outlasts its timeout, because a nil reply would be wrong.
 * - `admitted`: the state machine has news for a postponed wait.
 * - `woken`: the state machine has news for the wait, which a claim fetches.
 * - `claiming`: a log may hold a claim.
 * - `accepting`: a log may hold `log.accept`.
 * - `taken`: the result is claimed, but its client has left.
 * - `over`: the state machine needs no further record, except the release of a delivered result.
 */
export type WaitState =
  | 'new'
  | 'unsure'
  | 'unsure-claiming'
  | 'waiting'
  | 'postponed'
  | 'admitted'
  | 'woken'
  | 'claiming'
  | 'accepting'
  | 'taken'
  | 'over';

/**
 * - `woken`: the state machine has news for the wait. News that comes while a record is on its way counts after the record's outcome.
 * - `claim-unknown`: a record that can take an element has an unknown outcome.
 * - `unknown`: another record has an unknown outcome.
 * - `grace-over`: the further time after the client's timeout has passed.
 *
 * A refused record changes no state, and a reply sets the state of `STATE_OF_REPLY`.
 */
export type WaitEvent = 'woken' | 'claim-unknown' | 'unknown' | 'grace-over';

/** `overdue`: the timeout of the client has ended, and the log decides whether it has got an element in time. */
export type ClientState = 'blocked' | 'overdue' | 'gone';

export type Verb = 'wait' | 'claim' | 'accept' | 'timeout' | 'leave';

/** A record to send, `end` to end the wait without a record, or `rest` to wait for news. */
export type Step = Verb | 'end' | 'rest';

interface Row {
  /** Whether the state machine may count an element as delivered to the client. Only `log.leave` or `log.return` then returns the element. */
  readonly mayHaveTaken: boolean;
  /** The next step, by the state of the client. */
  readonly step: Readonly<Record<ClientState, Step>>;
  /** An event that is not listed changes nothing. */
  readonly on: Readonly<Partial<Record<WaitEvent, WaitState>>>;
}

const untilGone = (verb: Verb): Row['step'] => ({ blocked: verb, overdue: verb, gone: 'leave' });

export const WAIT_STATES: Readonly<Record<WaitState, Row>> = {
  new: {
    mayHaveTaken: false,
    step: { blocked: 'wait', overdue: 'end', gone: 'end' },
    on: { unknown: 'unsure', 'claim-unknown': 'unsure-claiming' },
  },
  unsure: { mayHaveTaken: false, step: untilGone('wait'), on: { 'claim-unknown': 'unsure-claiming' } },
  'unsure-claiming': { mayHaveTaken: true, step: untilGone('wait'), on: {} },
  waiting: {
    mayHaveTaken: false,
    step: { blocked: 'rest', overdue: 'timeout', gone: 'leave' },
    on: { woken: 'woken', 'claim-unknown': 'accepting' },
  },
  postponed: {
    mayHaveTaken: false,
    step: { blocked: 'rest', overdue: 'rest', gone: 'leave' },
    on: { woken: 'admitted', 'grace-over': 'waiting' },
  },
  admitted: {
    mayHaveTaken: false,
    step: untilGone('claim'),
    on: { 'claim-unknown': 'claiming', 'grace-over': 'woken' },
  },
  woken: { mayHaveTaken: false, step: untilGone('claim'), on: { 'claim-unknown': 'claiming' } },
  claiming: { mayHaveTaken: true, step: untilGone('claim'), on: {} },
  accepting: { mayHaveTaken: true, step: untilGone('accept'), on: { woken: 'claiming' } },
  taken: { mayHaveTaken: true, step: { blocked: 'rest', overdue: 'rest', gone: 'leave' }, on: {} },
  over: { mayHaveTaken: false, step: { blocked: 'rest', overdue: 'rest', gone: 'rest' }, on: {} },
};

export const STATE_OF_REPLY: Readonly<Record<WaitStatus['kind'], WaitState>> = {
  waiting: 'waiting',
  reserved: 'woken',
  postponed: 'postponed',
  taken: 'taken',
  gone: 'over',
};

export const stateAfter = (state: WaitState, event: WaitEvent): WaitState =>
  WAIT_STATES[state].on[event] ?? state;
