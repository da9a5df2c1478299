/**
 * Gives each call site each fault that applies to it.
 *
 * @module
 */

import type { CallEvent, ClientEffect } from '../../check/calls/client-fault.js';
import type { RecordedCall, RecordedEvent } from '../../check/calls/recorded-call.js';
import { isEmptyReply, leavesOf } from '../../check/calls/recorded-reply.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { addressOf, blocks, isPubSub, isWatch, lacksScript, type ProgramCall } from './calls.js';
import type { FaultKind } from './fault-kinds.js';
import { faultLine, type PlannedFault, RANK } from './planned-fault.js';
import type { Site } from './sites.js';

/** A run, and the faults that it had. */
export interface SeenRun {
  readonly events: readonly RecordedEvent[];
  readonly calls: readonly ProgramCall[];
  readonly before: readonly string[];
  /** Whether a late reply waits only until the rest of the run has had its time, instead of half a second. */
  readonly hasShortDelays: boolean;
  /** End of the run in milliseconds since the epoch, if it is known. */
  readonly endedAtMs?: number | undefined;
}

export const DELAY_MS = 500;
const DELAY_STEP_MS = 10;
/** The program is connected to node 0. Each site gets one of these lines, in turn. */
const NODE_LINES = ['try restart 0', 'try transfer follower', 'try restart leader'] as const;

/** Only a test that waits for a message notices its loss, and the record does not show which test does. So this many tests lose it. */
const MESSAGE_TESTS = 4;

/** Number of calls of a site that are examined for a fault which only some calls can get. */
const MAX_LOOKS = 50;

const cause = (event: CallEvent): ClientEffect => ({ kind: 'cause', event });

/** One call of a site with a fault. */
export interface Strike {
  /** Which call of the site this is, such as `first`. */
  readonly name: string;
  readonly rank: number;
  readonly effect: ClientEffect;
  /** Undefined: the site has no such call. */
  readonly call: ProgramCall | undefined;
}

interface SiteCalls {
  readonly first: ProgramCall;
  readonly own: readonly ProgramCall[];
  /** Only a command that was executed can lose its reply. */
  readonly executed: readonly ProgramCall[];
  readonly run: SeenRun;
  /** Position of the site among all sites. */
  readonly place: number;
}

const strike = (name: string, rank: number, effect: ClientEffect, call: ProgramCall | undefined): Strike => ({
  name,
  rank,
  effect,
  call,
});

/** Strikes an early, a middle and the last call. The last one has no later call that repairs the damage. */
export const spread = (
  calls: readonly ProgramCall[],
  effect: ClientEffect,
  rank: number,
  laterRank: number = RANK.further,
): readonly Strike[] => [
  strike('first', rank, effect, calls[0]),
  strike('middle', laterRank, effect, calls[calls.length >> 1]),
  strike('last', laterRank, effect, calls.at(-1)),
];

const isStoreWrite = (call: ProgramCall): boolean => call.isWrite && !isPubSub(call);
const LOST_REPLY = { kind: 'break', at: 'before' } as const;

/** The calls of a site that each kind of fault strikes. Orders, expiries and the life of a connection depend on other sites, and have planners of their own. */
const STRIKES = {
  reply: ({ first, executed, run }) => [
    ...spread(executed, LOST_REPLY, first.isWrite ? RANK.promising : RANK.usual),
    strike(
      'packet',
      RANK.promising,
      { kind: 'lose-packet' },
      executed.slice(0, MAX_LOOKS).find(call => beginsPacket(call, run.calls)),
    ),
    ...(first.isWrite ? otherPaths(executed, LOST_REPLY) : []),
  ],
  connect: site => [
    strike(
      'others',
      isPubSub(site.first) && site.first.isWrite ? RANK.promising : RANK.usual,
      cause('break-others'),
      inCompany(site),
    ),
    ...spread(site.first.isWrite ? site.own : [site.first], cause('outage'), RANK.usual),
  ],
  delay: ({ first, executed, run }) => [
    strike(
      'first',
      // A delay can also cause a race, but an order explains it, and repeats it on a busy machine.
      first.isWrite ? RANK.late : RANK.further,
      { kind: 'delay', delayMs: delayMsOf(first, run) },
      executed[0],
    ),
  ],
  node: ({ first, place }) => [
    strike('first', RANK.further, { kind: 'run', line: NODE_LINES[place % NODE_LINES.length] ?? '' }, first),
  ],
  refuse: ({ first }) => [strike('first', RANK.usual, { kind: 'error', code: 'CLUSTERDOWN' }, first)],
  silence: site => [
    strike('first', RANK.usual, { kind: 'lose-reply' }, site.executed[0]),
    strike('others', RANK.usual, cause('silence-others'), inCompany(site)),
  ],
  order: () => [],
  expire: () => [],
  outage: () => [],
  loading: () => [],
  noscript: ({ first, own }) =>
    first.main.name.startsWith('evalsha') ? spread(own, cause('noscript'), RANK.promising, RANK.usual) : [],
  evict: ({ own, run }) => [
    strike(
      'first',
      RANK.promising,
      cause('evict'),
      own.slice(0, MAX_LOOKS).find(call => followsWrite(call, run.calls)),
    ),
  ],
  crash: ({ first, own, run }) =>
    first.isWrite
      ? [
          strike(
            'first',
            RANK.promising,
            cause('crash'),
            own.find(call => followsOwnCall(call, run.calls)),
          ),
          strike('last', RANK.further, cause('crash'), own.at(-1)),
        ]
      : [],
  readonly: ({ first }) =>
    isStoreWrite(first) ? [strike('first', RANK.promising, cause('readonly'), first)] : [],
  rollback: ({ first, executed, run }) => {
    if (!isStoreWrite(first) || blocks(first)) return [];
    // One WAIT confirms all writes of a batch, so no failover comes between them.
    const exposed = executed.filter(call => !isInConfirmedBatch(call, run.events));
    return [
      ...spread(exposed, cause('rollback'), RANK.promising),
      strike(
        'batch',
        RANK.usual,
        cause('rollback-batch'),
        executed.find(call => isBeforeOwnCall(call, run.calls)),
      ),
      ...otherPaths(exposed, cause('rollback')),
    ];
  },
  replica: ({ first, executed, run }) =>
    isStoreWrite(first) && !blocks(first)
      ? [
          strike(
            'first',
            RANK.promising,
            cause('replica'),
            executed.find(call => isReadAtReplica(call, run)),
          ),
        ]
      : [],
} satisfies Record<FaultKind, (site: SiteCalls) => readonly Strike[]>;

/** Returns the step for a strike; none if the site has no such call. */
export function planStrike(
  kind: FaultKind,
  site: Site,
  { name, rank, effect, call }: Strike,
  { calls, before }: SeenRun,
): readonly PlannedFault[] {
  if (call === undefined) return [];
  const isMulti = effect.kind === 'lose-packet' && call.transaction !== null;
  const own = addressOf(call, calls, site.key);
  // The pattern of a site comes from other calls, and may not match this one.
  const address = isMulti
    ? { pattern: { name: 'multi', key: null }, place: call.transaction ?? 1 }
    : own.place > 0
      ? own
      : addressOf(call, calls, null);
  // The key may be different in every run.
  const otherwise = address.pattern.key === null ? null : faultLine(effect, addressOf(call, calls, null));
  const aim = JSON.stringify([site.id, kind, effect.kind === 'cause' ? effect.event : '', name]);
  const losesMessage = kind === 'connect' && name === 'others' && isPubSub(call) && call.isWrite;
  const tests = losesMessage ? { tests: MESSAGE_TESTS } : {};
  const line = faultLine(effect, address);
  return [
    { aim, ...tests, kind, site, rank: lacksScript(call) ? RANK.further : rank, before, line, otherwise },
  ];
}

/**
 * @param own the calls of the site in this run
 * @param place position of the site among all sites
 */
export function planFaults(
  kinds: readonly FaultKind[],
  site: Site,
  own: readonly ProgramCall[],
  run: SeenRun,
  place: number,
): readonly PlannedFault[] {
  const [first] = own;
  if (first === undefined) return [];
  const calls = { first, own, executed: own.filter(hasResult), run, place };
  return kinds.flatMap(kind => STRIKES[kind](calls).flatMap(each => planStrike(kind, site, each, run)));
}

function delayMsOf({ event }: ProgramCall, { calls, hasShortDelays }: SeenRun): number {
  const restMs = (calls.at(-1)?.event.atMs ?? 0) - event.atMs;
  const shortMs = DELAY_STEP_MS * (1 + Math.ceil((2 * restMs) / DELAY_STEP_MS));
  return hasShortDelays ? Math.min(DELAY_MS, shortMs) : DELAY_MS;
}

/** False for a call that was refused, and for a blocking command that found nothing. */
const hasResult = (call: ProgramCall): boolean =>
  call.event.outcome === 'done' && !(blocks(call) && (call.event.reply?.type ?? 'nil') === 'nil');

/** A program often takes another path after its first call, and after another kind of reply. */
function otherPaths(calls: readonly ProgramCall[], effect: ClientEffect): readonly Strike[] {
  const isEmpty = ({ event }: ProgramCall): boolean => isEmptyReply(event.reply);
  return [
    strike('empty', RANK.further, effect, calls.find(isEmpty)),
    strike(
      'filled',
      RANK.further,
      effect,
      calls.find(call => !isEmpty(call)),
    ),
    strike('second', RANK.further, effect, calls[1]),
  ];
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

const accompanied = new WeakMap<SeenRun, ReadonlySet<RecordedEvent>>();

/** Returns the first call of the site at which another connection is open. */
function inCompany({ own, run }: SiteCalls): ProgramCall | undefined {
  const open = new Set<number>();
  const hasCompany = ({ kind, connection }: RecordedEvent): boolean => {
    if (kind === 'opened') open.add(connection);
    if (kind === 'closed') open.delete(connection);
    return open.size > Number(open.has(connection));
  };
  const events = accompanied.get(run) ?? new Set(run.events.filter(hasCompany));
  accompanied.set(run, events);
  return own.find(({ event }) => events.has(event));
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

/** Whether the call is a WAIT or WAITAOF that has asked for a replica, and was told that one has the writes of its connection. */
export function isConfirmation({ args, reply }: RecordedCall): boolean {
  const told = leavesOf(reply).at(-1);
  const isAsked = /^wait(aof)?$/i.test(args[0] ?? '') && Number(args.at(-2)) > 0;
  return isAsked && told?.type === 'integer' && Number(told.value) > 0;
}

/** Whether the connection goes on with further writes and then with WAIT. */
function isInConfirmedBatch({ event }: ProgramCall, events: readonly RecordedEvent[]): boolean {
  const at = events.indexOf(event);
  const own = events
    .slice(at + 1, at + 1 + BATCH_LOOKS)
    .flatMap(other => (other.kind === 'call' && other.connection === event.connection ? [other] : []));
  const end = own.find(call => isConfirmation(call) || commandNamed(call.args[0] ?? '')?.access === 'read');
  return end !== undefined && end !== own[0] && isConfirmation(end);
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
