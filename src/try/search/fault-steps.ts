/**
 * Gives each call site each fault that applies to it.
 *
 * @module
 */

import type { CallEvent, ClientEffect } from '../../check/calls/client-fault.js';
import type { RecordedEvent } from '../../check/calls/recorded-call.js';
import { isEmptyReply } from '../../check/calls/recorded-reply.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { addressOf, isPubSub, isWatch, type ProgramCall } from './calls.js';
import type { FaultKind } from './fault-kinds.js';
import type { Site } from './sites.js';
import { faultLine, RANK, type SearchStep } from './step.js';

/** A run, and the faults that it had. */
export interface SeenRun {
  readonly events: readonly RecordedEvent[];
  readonly calls: readonly ProgramCall[];
  readonly before: readonly string[];
  /** Whether a late reply waits only until the rest of the run has had its time, instead of half a second. */
  readonly hasShortDelays: boolean;
}

export const DELAY_MS = 500;
const DELAY_STEP_MS = 10;
/** The program is connected to node 0. Each site gets one of these lines, in turn. */
const NODE_LINES = ['try restart 0', 'try transfer follower', 'try restart leader'] as const;

const cause = (event: CallEvent): ClientEffect => ({ kind: 'cause', event });

/**
 * @param own the calls of the site in this run
 * @param place position of the site among all sites
 */
export function faultSteps(
  site: Site,
  own: readonly ProgramCall[],
  run: SeenRun,
  place: number,
): readonly SearchStep[] {
  const { calls, before } = run;
  const steps: SearchStep[] = [];
  const add = (kind: FaultKind, rank: number, effect: ClientEffect, call: ProgramCall | undefined): void => {
    if (call === undefined) return;
    const isMulti = effect.kind === 'lose-packet' && call.transaction !== null;
    const address = isMulti
      ? { pattern: { name: 'multi', key: null }, place: call.transaction ?? 1 }
      : addressOf(call, calls, site.key);
    const line = faultLine(effect, address);
    // The key may be different in every run.
    const otherwise = address.pattern.key === null ? null : faultLine(effect, addressOf(call, calls, null));
    if (!steps.some(step => step.line === line)) steps.push({ kind, site, rank, before, line, otherwise });
  };
  // Only a command that was executed can lose its reply.
  const executed = own.filter(hasResult);
  const [first] = own;
  if (first === undefined) return [];
  const isStoreWrite = first.isWrite && !isPubSub(first);
  const lostReply = { kind: 'break', at: 'before' } as const;
  add('reply', first.isWrite ? RANK.promising : RANK.usual, lostReply, executed[0]);
  add(
    'reply',
    RANK.promising,
    { kind: 'lose-packet' },
    executed.find(call => beginsPacket(call, calls)),
  );
  for (const call of first.isWrite ? furtherCalls(executed) : []) add('reply', RANK.further, lostReply, call);
  const inCompany = own.find(call => hasCompany(call, run.events));
  add(
    'connect',
    isPubSub(first) && first.isWrite ? RANK.promising : RANK.usual,
    cause('break-others'),
    inCompany,
  );
  add('connect', RANK.usual, cause('outage'), first);
  add('delay', RANK.further, { kind: 'delay', delayMs: delayMsOf(first, run) }, executed[0]);
  add('refuse', RANK.usual, { kind: 'error', code: 'CLUSTERDOWN' }, first);
  add('silence', RANK.usual, { kind: 'lose-reply' }, executed[0]);
  add('silence', RANK.usual, cause('silence-others'), inCompany);
  add('node', RANK.further, { kind: 'run', line: NODE_LINES[place % NODE_LINES.length] ?? '' }, first);
  if (first.main.name.startsWith('evalsha')) add('noscript', RANK.promising, cause('noscript'), first);
  add(
    'evict',
    RANK.promising,
    cause('evict'),
    own.find(call => followsWrite(call, calls)),
  );
  if (first.isWrite) {
    add(
      'crash',
      RANK.promising,
      cause('crash'),
      own.find(call => followsOwnCall(call, calls)),
    );
    add('crash', RANK.further, cause('crash'), own.at(-1));
  }
  if (!isStoreWrite) return steps;
  add('readonly', RANK.promising, cause('readonly'), first);
  if (blocks(first)) return steps;
  // One WAIT confirms all writes of a batch, so no failover comes between them.
  const exposed = executed.filter(call => !isInConfirmedBatch(call, run.events));
  add('rollback', RANK.promising, cause('rollback'), exposed[0]);
  add(
    'rollback',
    RANK.usual,
    cause('rollback-batch'),
    executed.find(call => isBeforeOwnCall(call, calls)),
  );
  for (const call of furtherCalls(exposed)) add('rollback', RANK.further, cause('rollback'), call);
  add(
    'replica',
    RANK.promising,
    cause('replica'),
    executed.find(call => isReadAtReplica(call, run)),
  );
  return steps;
}

function delayMsOf({ event }: ProgramCall, { calls, hasShortDelays }: SeenRun): number {
  const restMs = (calls.at(-1)?.event.atMs ?? 0) - event.atMs;
  const shortMs = DELAY_STEP_MS * (1 + Math.ceil((2 * restMs) / DELAY_STEP_MS));
  return hasShortDelays ? Math.min(DELAY_MS, shortMs) : DELAY_MS;
}

const blocks = ({ main, transaction }: ProgramCall): boolean =>
  transaction === null && commandNamed(main.name)?.waiting !== undefined;

/** False for a call that was refused, and for a blocking command that found nothing. */
const hasResult = (call: ProgramCall): boolean =>
  call.event.outcome === 'done' && !(blocks(call) && (call.event.reply?.type ?? 'nil') === 'nil');

/** A program often takes another path after another kind of reply, and its last call has no later one that repairs the damage. */
function furtherCalls(calls: readonly ProgramCall[]): readonly ProgramCall[] {
  const isEmpty = ({ event }: ProgramCall): boolean => isEmptyReply(event.reply);
  const kinds = [calls.find(isEmpty), calls.find(call => !isEmpty(call))];
  return [...kinds, calls[1], calls[calls.length >> 1], calls.at(-1)].filter(call => call !== undefined);
}

/** Whether the call is a transaction that writes, or the client sent a write behind it without waiting for the reply. */
function beginsPacket(call: ProgramCall, calls: readonly ProgramCall[]): boolean {
  if (call.transaction !== null) return call.isWrite;
  const { connection, index, toldAtMs } = call.event;
  const at = calls.indexOf(call);
  for (let next = at + 1; next < Math.min(calls.length, at + PACKET_LOOKS); next++) {
    const other = calls[next];
    if (other?.event.connection !== connection) continue;
    const isTogether =
      (index !== undefined && index > 0 && other.event.index === index && call.isWrite) ||
      other.event.atMs < (toldAtMs ?? 0);
    if (!isTogether) return false;
    if (other.isWrite) return true;
  }
  return false;
}

/** Number of later calls among which the rest of a packet is looked for. */
const PACKET_LOOKS = 50;

/** Whether another connection is open at the time of the call. */
function hasCompany({ event }: ProgramCall, events: readonly RecordedEvent[]): boolean {
  const open = new Set<number>();
  for (const other of events) {
    if (other === event) break;
    if (other.kind === 'opened') open.add(other.connection);
    if (other.kind === 'closed') open.delete(other.connection);
  }
  open.delete(event.connection);
  return open.size > 0;
}

function someEarlier(
  call: ProgramCall,
  calls: readonly ProgramCall[],
  isMeant: (other: ProgramCall) => boolean,
): boolean {
  return calls.find(other => other === call || isMeant(other)) !== call;
}

const followsWrite = (call: ProgramCall, calls: readonly ProgramCall[]): boolean =>
  !isPubSub(call) &&
  !isWatch(call) &&
  call.main.keys.length > 0 &&
  someEarlier(call, calls, other => other.isWrite && other.keys.some(key => call.keys.includes(key)));

const followsOwnCall = (call: ProgramCall, calls: readonly ProgramCall[]): boolean =>
  someEarlier(call, calls, other => other.event.connection === call.event.connection);

const isBeforeOwnCall = (call: ProgramCall, calls: readonly ProgramCall[]): boolean =>
  calls.findLast(other => other.event.connection === call.event.connection) !== call;

/** Whether the connection goes on with further writes and then with WAIT. */
function isInConfirmedBatch({ event }: ProgramCall, events: readonly RecordedEvent[]): boolean {
  const at = events.indexOf(event);
  const names = events
    .slice(at + 1, at + 1 + BATCH_LOOKS)
    .flatMap(other =>
      other.kind === 'call' && other.connection === event.connection ? [other.args[0] ?? ''] : [],
    );
  const end = names.findIndex(name => /^wait/i.test(name) || commandNamed(name)?.access === 'read');
  return end > 0 && /^wait/i.test(names[end] ?? '');
}

/** Number of later events among which the WAIT of a batch is looked for. */
const BATCH_LOOKS = 200;

/** Returns the connections that have sent READONLY. */
export const replicaReaders = (events: readonly RecordedEvent[]): ReadonlySet<number> =>
  new Set(
    events.flatMap(event =>
      event.kind === 'call' && /^readonly$/i.test(event.args[0] ?? '') ? [event.connection] : [],
    ),
  );

function isReadAtReplica(write: ProgramCall, { events, calls }: SeenRun): boolean {
  const readers = replicaReaders(events);
  if (readers.size === 0) return false;
  return calls
    .slice(calls.indexOf(write) + 1)
    .some(
      ({ event, isWrite, keys }) =>
        !isWrite && readers.has(event.connection) && keys.some(key => write.keys.includes(key)),
    );
}
