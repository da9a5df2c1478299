/**
 * Gives each call site each fault that applies to it.
 *
 * @module
 */

import type { CallEvent, ClientEffect } from '../../../src/contract/calls/client-fault.ts';
import type { RecordedCall, RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply, leavesOf } from '../../../src/contract/calls/recorded-reply.ts';
import { scriptFormOf } from '../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { addressOf, blocks, isPubSub, isWatch, lacksScript, type ProgramCall, sharesKey } from './calls.ts';
import type { FaultKind } from './fault-kinds.ts';
import { memoized } from './grouping.ts';
import { NODE_LINES } from './node-lines.ts';
import { faultLine, type PlannedFault, RANK } from './planned-fault.ts';
import type { Site } from './sites.ts';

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

/** Only a test that waits for a message notices its loss, and the record does not show which test does. So this many tests lose it. */
const MESSAGE_TESTS = 4;

/** Number of calls of a site that are examined for a fault which only some calls can get. */
const MAX_LOOKS = 50;

export const cause = (event: CallEvent): ClientEffect => ({ kind: 'cause', event });

/** One call of a site with a fault. @param name which call of the site this is, such as `first` @param call undefined: there is none */
export const strike = (name: string, rank: number, effect: ClientEffect, call: ProgramCall | undefined) => ({
  name,
  rank,
  effect,
  call,
});

type Strike = ReturnType<typeof strike>;
type Strikes = (site: SiteCalls) => readonly Strike[];

interface SiteCalls {
  readonly first: ProgramCall;
  readonly own: readonly ProgramCall[];
  /** Only a command that was executed can lose its reply. */
  readonly executed: readonly ProgramCall[];
  readonly run: SeenRun;
  /** Position of the site among all sites. */
  readonly place: number;
}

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
export const publishes = (call: ProgramCall): boolean => call.isWrite && isPubSub(call);
const promising = (event: CallEvent, call?: ProgramCall) =>
  strike('first', RANK.promising, cause(event), call);
const onConnectionOf = (call: ProgramCall) => (other: ProgramCall) =>
  other.event.connection === call.event.connection;
export const LOST_REPLY = { kind: 'break', at: 'before' } as const;

/** The calls of a site that each kind of fault strikes. Orders, expiries and the life of a connection depend on other sites, and have planners of their own. */
const STRIKES: Partial<Record<FaultKind, Strikes>> = {
  reply: ({ first, executed, run }) => {
    const packet = executed.slice(0, MAX_LOOKS).find(call => beginsPacket(call, run.calls));
    return [
      ...spread(executed, LOST_REPLY, first.isWrite ? RANK.promising : RANK.usual),
      strike('packet', RANK.promising, { kind: 'lose-packet' }, packet),
      // A program that takes an error for a miss shows that only at a read which finds something.
      ...otherPaths(executed, LOST_REPLY).filter(({ name }) => first.isWrite || name === 'filled'),
    ];
  },
  connect: ({ first, own, run }) => [
    strike(
      'others',
      publishes(first) ? RANK.promising : RANK.usual,
      cause('break-others'),
      inCompany(own, run),
    ),
    ...spread(first.isWrite ? own : [first], cause('outage'), RANK.usual),
  ],
  delay: ({ first, executed, run }) => {
    // A delay can also cause a race, but an order explains it, and repeats it on a busy machine.
    const rank = first.isWrite ? RANK.late : RANK.further;
    return [strike('first', rank, { kind: 'delay', delayMs: delayMsOf(first, run) }, executed[0])];
  },
  node: ({ first, place }) => [
    strike('first', RANK.further, { kind: 'run', line: NODE_LINES[place % NODE_LINES.length] ?? '' }, first),
  ],
  refuse: ({ first }) => [strike('first', RANK.usual, { kind: 'error', code: 'CLUSTERDOWN' }, first)],
  silence: ({ own, executed, run }) => [
    strike('first', RANK.usual, { kind: 'lose-reply' }, executed[0]),
    strike('others', RANK.usual, cause('silence-others'), inCompany(own, run)),
  ],
  noscript: ({ first, own }) =>
    scriptFormOf(first.main.name) === 'hash'
      ? spread(own, cause('noscript'), RANK.promising, RANK.usual)
      : [],
  evict: ({ own, run }) => [
    promising(
      'evict',
      own.slice(0, MAX_LOOKS).find(call => followsWrite(call, run.calls)),
    ),
  ],
  crash: ({ first, own, run }) => {
    if (!first.isWrite) return [];
    const later = own.find(call => run.calls.find(onConnectionOf(call)) !== call);
    return [promising('crash', later), strike('last', RANK.further, cause('crash'), own.at(-1))];
  },
  readonly: ({ first }) => (isStoreWrite(first) ? [promising('readonly', first)] : []),
  rollback: ({ first, executed, run }) => {
    if (!isStoreWrite(first) || blocks(first)) return [];
    // One WAIT confirms all writes of a batch, so no failover comes between them.
    const exposed = executed.filter(call => !isInConfirmedBatch(call, run.events));
    const earlier = executed.find(call => run.calls.findLast(onConnectionOf(call)) !== call);
    return [
      ...spread(exposed, cause('rollback'), RANK.promising),
      strike('batch', RANK.usual, cause('rollback-batch'), earlier),
      ...otherPaths(exposed, cause('rollback')),
    ];
  },
  replica: ({ first, executed, run }) => {
    const read =
      isStoreWrite(first) && !blocks(first) ? executed.find(call => isReadAtReplica(call, run)) : undefined;
    return [promising('replica', read)];
  },
} satisfies Record<
  Exclude<FaultKind, 'order' | 'expire' | 'cut' | 'outage' | 'loading' | 'unblock'>,
  Strikes
>;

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
  const otherwise =
    address.pattern.key === null ? undefined : faultLine(effect, addressOf(call, calls, null));
  const aim = JSON.stringify([site.id, kind, effect.kind === 'cause' ? effect.event : '', name]);
  const tests = kind === 'connect' && name === 'others' && publishes(call) ? MESSAGE_TESTS : 1;
  const line = faultLine(effect, address);
  const isOutage = effect.kind === 'cause' && effect.event === 'outage';
  const plainLine = isOutage ? faultLine({ kind: 'lose-command', closes: true }, address) : undefined;
  // In a suite, another test may have the first call of the site, and find nothing there.
  const shared = name === 'filled' ? ({ isShareable: true } as const) : {};
  return [
    {
      ...shared,
      aim,
      tests,
      kind,
      site,
      rank: lacksScript(call) ? RANK.further : rank,
      before,
      breaksOthers: kind === 'connect' && name === 'others',
      isDecisive: kind === 'noscript' && name === 'first' && before.length === 0 && !lacksScript(call),
      line,
      otherwise,
      plainLine,
    },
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
  return kinds.flatMap(
    kind => STRIKES[kind]?.(calls).flatMap(each => planStrike(kind, site, each, run)) ?? [],
  );
}

function delayMsOf({ event }: ProgramCall, { calls, hasShortDelays }: SeenRun): number {
  const restMs = (calls.at(-1)?.event.atMs ?? 0) - event.atMs;
  const shortMs = DELAY_STEP_MS * (1 + Math.ceil((2 * restMs) / DELAY_STEP_MS));
  return hasShortDelays ? Math.min(DELAY_MS, shortMs) : DELAY_MS;
}

/** False for a call that was refused, and for a blocking command that found nothing. */
export const hasResult = (call: ProgramCall): boolean =>
  call.event.outcome === 'done' && !(blocks(call) && (call.event.reply?.type ?? 'nil') === 'nil');

/** A program often takes another path after its first call, and after another kind of reply. */
function otherPaths(calls: readonly ProgramCall[], effect: ClientEffect): readonly Strike[] {
  const [empty, filled] = [true, false].map(is =>
    calls.find(({ event }) => isEmptyReply(event.reply) === is),
  );
  return Object.entries({ empty, filled, second: calls[1] }).map(([name, call]) =>
    strike(name, RANK.further, effect, call),
  );
}

/** Whether the call is a transaction that writes, or the client sent a write behind it without waiting for the reply. */
function beginsPacket(call: ProgramCall, calls: readonly ProgramCall[]): boolean {
  if (call.transaction !== null) return call.isWrite;
  const { index, toldAtMs } = call.event;
  const at = calls.indexOf(call);
  for (const other of calls.slice(at + 1, at + PACKET_LOOKS).filter(onConnectionOf(call))) {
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

/** Returns the events at which another connection is open. */
const accompaniedIn = memoized(({ events }: SeenRun) => {
  const open = new Set<number>();
  const hasCompany = ({ kind, connection }: RecordedEvent): boolean => {
    if (kind === 'opened') open.add(connection);
    if (kind === 'closed') open.delete(connection);
    return open.size > Number(open.has(connection));
  };
  return new Set(events.filter(hasCompany));
});

const inCompany = (own: readonly ProgramCall[], run: SeenRun) =>
  own.find(({ event }) => accompaniedIn(run).has(event));

const followsWrite = (call: ProgramCall, calls: readonly ProgramCall[]): boolean =>
  !isPubSub(call) &&
  !isWatch(call) &&
  call.main.keys.length > 0 &&
  calls.find(other => other === call || (other.isWrite && sharesKey(other, call))) !== call;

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
  const later = calls.slice(calls.indexOf(write) + 1);
  return later.some(call => !call.isWrite && readers.has(call.event.connection) && sharesKey(call, write));
}
