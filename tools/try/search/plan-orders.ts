/**
 * Finds the pairs of calls whose order can matter, and plans for each a run in which the later call goes first.
 *
 * @module
 */

import type { CommandPattern } from '../../../src/contract/calls/client-fault.ts';
import { hookMatcher } from '../hook-notes.ts';
import {
  addressOf,
  type CallAddress,
  callsMatching,
  isSameActor,
  isWatch,
  lacksScript,
  type ProgramCall,
} from './calls.ts';
import { Causality } from './causality.ts';
import { groupBy } from './grouping.ts';
import type { SeenRun } from './plan-faults.ts';
import { faultLine, type PlannedFault, RANK } from './planned-fault.ts';
import { narrowPattern, type Site } from './sites.ts';

/** Number of earlier calls on a key with which a call is paired. */
const LOOK_BACK = 8;
/** Calls that are further apart do not race. */
const LONGEST_GAP_MS = 2_000;
/** A held call waits this long, plus twice the gap, for the other call. That call never comes if it needs the reply of the held one. */
const MIN_WAIT_MS = 300;
const FOLLOW_MS = 10;
/** Number of calls of a client, from its held call on, that may also run between two calls of another client. */
const MAX_INSERTED = 3;
/** Number of commands of a transaction that may name it. */
const MAX_NAMES = 10;

type SiteMap = ReadonlyMap<ProgramCall, Site>;

interface Pair {
  readonly earlier: ProgramCall;
  readonly later: ProgramCall;
  readonly distance: number;
  /** Whether the connection of the earlier call was closed before that of the later call was opened. */
  readonly isApart: boolean;
}

/** Two reads, and two equal calls, have the same result in both orders. */
const conflict = (one: ProgramCall, other: ProgramCall): boolean =>
  !isSameActor(one, other) &&
  one.event.database === other.event.database &&
  (one.isWrite || other.isWrite) &&
  (one.transaction !== null || JSON.stringify(one.event.args) !== JSON.stringify(other.event.args));

/**
 * Returns the words by which a hook finds this call again. It holds a transaction or a pipeline at its first command. Null if no hook has
 * seen the call.
 */
export function clientAddress(call: ProgramCall, { events }: Pick<SeenRun, 'events'>): CallAddress | null {
  const { connection, origin } = call.event;
  const seen = events
    .slice(0, events.indexOf(call.event) + 1)
    .filter(event => event.kind === 'call')
    .filter(event => origin !== undefined && event.origin?.process === origin.process);
  const first = seen.findLast(event => event.connection === connection && event.origin?.joinsBatch === false);
  if (first === undefined) return null;
  const key = first === call.event ? keyPatternOf(call) : null;
  const placeOf = (pattern: CommandPattern): number => {
    const matching = seen.slice(0, seen.indexOf(first) + 1).filter(hookMatcher(pattern));
    // A call that the library has sent again has passed the hook only once.
    return matching.at(-1) === first ? new Set(matching.map(event => event.origin?.id)).size : 0;
  };
  const name = first.args[0]?.toLowerCase() ?? null;
  const pattern = { name, key: placeOf({ name, key }) === 0 ? null : key };
  return { pattern, place: placeOf(pattern) };
}

/** Returns the words by which a fault finds this call again. */
export function narrowAddress(call: ProgramCall, calls: readonly ProgramCall[]): CallAddress {
  return addressOf(call, calls, keyPatternOf(call));
}

/**
 * Returns the words by which a hold finds this call again. Its position is unreliable if other connections make matching calls, so a
 * transaction is named by a command that only its own connection sends, if it has one.
 */
export function heldAddress(call: ProgramCall, calls: readonly ProgramCall[]): CallAddress {
  const usual = narrowAddress(call, calls);
  const others = call.commands.flatMap(({ name, keys: [key] }) =>
    key === undefined || call.transaction === null ? [] : { name, key: narrowPattern(key) },
  );
  const isOwn = (pattern: CommandPattern): boolean =>
    callsMatching(pattern, calls).every(({ event }) => event.connection === call.event.connection);
  const pattern = [usual.pattern, ...others.slice(0, MAX_NAMES)].find(isOwn) ?? usual.pattern;
  return { pattern, place: callsMatching(pattern, calls).indexOf(call) + 1 };
}

export const keyPatternOf = (call: ProgramCall): string | null =>
  call.main.keys[0] === undefined || isWatch(call) ? null : narrowPattern(call.main.keys[0]);

/** Returns the calls that ran while this call was held, from the awaited one on. */
export function overtakersOf(
  held: ProgramCall,
  { events, calls }: Pick<SeenRun, 'events' | 'calls'>,
): readonly ProgramCall[] {
  const earlier = events.slice(0, events.indexOf(held.event)).filter(({ kind }) => kind === 'call');
  const first = new Set(earlier.slice(Math.max(0, earlier.length - (held.event.held?.overtakers ?? 0))));
  return calls.filter(call => first.has(call.event) && !isSameActor(call, held));
}

/** Plans the orders of a run without faults. */
export function planOrders(run: SeenRun, sites: SiteMap): readonly PlannedFault[] {
  const held = [...pairsIn(run)].filter(({ earlier }) => sites.has(earlier));
  return groupsOf(held, sites).flatMap(pairs => {
    const best = closest(pairs);
    // A limit, such as the last free seat, shows only at the last calls of a site.
    const lastCalls = [...new Set(pairs.map(({ earlier }) => earlier))]
      .sort((one, other) => one.event.atMs - other.event.atMs)
      .slice(-2)
      .filter(call => call !== best.earlier);
    const further = lastCalls.map(call => closest(pairs.filter(({ earlier }) => earlier === call)));
    const rank = best.isApart
      ? RANK.further
      : best.distance === 1 && !mayFollow(best)
        ? RANK.promising
        : RANK.usual;
    return [
      ...planPair(best, rank, run, sites),
      ...further.flatMap((pair, at) =>
        planPair(pair, RANK.further, run, sites).map(step => ({ ...step, aim: `${step.aim} ${at}` })),
      ),
    ];
  });
}

/**
 * Plans the orders that only a run under a fault shows: those of new sites, and those in which a held call runs between two calls of
 * the client that has overtaken it.
 */
export function planLaterOrders(
  run: SeenRun,
  sites: SiteMap,
  isNew: (site: Site) => boolean,
): readonly PlannedFault[] {
  const { calls } = run;
  const held = calls.find(({ event }) => event.held?.isOvertaken === true);
  const isAtNewSite = (call: ProgramCall): boolean => {
    const site = sites.get(call);
    return site !== undefined && isNew(site);
  };
  if (held === undefined && !calls.some(isAtNewSite)) return [];
  const overtakers = held === undefined ? [] : overtakersOf(held, run);
  // Faults count the calls in the order of their arrival: a held call comes before those that have overtaken it.
  const arrivals = held
    ? calls.filter(call => call !== held).toSpliced(calls.indexOf(overtakers[0] ?? held), 0, held)
    : calls;
  // The held call waits for the first of them, so that one must not wait for it.
  const seconds = overtakers.slice(1);
  const own = held ? calls.slice(calls.indexOf(held)).filter(call => isSameActor(call, held)) : [];
  const inserted = own.slice(0, MAX_INSERTED);
  const isWanted = ({ earlier, later, isApart }: Pair): boolean =>
    overtakers.includes(earlier)
      ? seconds.includes(earlier) && inserted.includes(later)
      : // A client that has reconnected does not race with itself.
        !isApart && ((earlier !== held && isAtNewSite(earlier)) || isAtNewSite(later));
  return groupsOf([...pairsIn(run)].filter(isWanted), sites).flatMap(pairs => {
    const pair = closest(pairs);
    const places = [held, pair.earlier, pair.later].map(call => call && sites.get(call));
    const names = { id: JSON.stringify(places), aim: JSON.stringify(places.map(site => site?.id)) };
    const rank = pair.later === held ? RANK.promising : RANK.usual;
    const seen = pair.earlier === held ? { ...run, before: [] } : run;
    return planPair(pair, rank, seen, sites, arrivals).map(step => ({ ...step, ...names }));
  });
}

/** Whether the later call came right after the reply to the earlier one, as if it had waited for this reply. */
function mayFollow({ earlier, later }: Pair): boolean {
  const afterMs = later.event.atMs - (earlier.event.toldAtMs ?? Number.POSITIVE_INFINITY);
  return afterMs >= 0 && afterMs <= FOLLOW_MS;
}

/** Returns the first pair that is as close as any. */
const closest = (pairs: readonly Pair[]): Pair =>
  pairs.reduce((best, pair) =>
    (Number(pair.isApart) - Number(best.isApart) || pair.distance - best.distance) < 0 ? pair : best,
  );

/** Groups the pairs by their two sites. */
const groupsOf = (pairs: readonly Pair[], sites: SiteMap): readonly (readonly Pair[])[] => [
  ...groupBy(pairs, ({ earlier, later }) => `${sites.get(earlier)?.id} ${sites.get(later)?.id}`).values(),
];

function* pairsIn({ calls, events }: SeenRun): Iterable<Pair> {
  const times = (kind: 'opened' | 'closed'): ReadonlyMap<number, number> =>
    new Map(events.flatMap(event => (event.kind === kind ? [[event.connection, event.atMs]] : [])));
  const [opened, closed] = [times('opened'), times('closed')];
  const causality = new Causality(events);
  const recent = new Map<string, readonly ProgramCall[]>();
  for (const later of calls) {
    for (const key of later.keys) {
      const others = recent.get(key) ?? [];
      recent.set(key, [later, ...others.slice(0, LOOK_BACK - 1)]);
      for (const [at, earlier] of others.entries()) {
        if (later.event.atMs - earlier.event.atMs > LONGEST_GAP_MS || !conflict(earlier, later)) continue;
        if (later.event.isFixture === true || causality.isOrdered(earlier.event, later.event)) continue;
        // Two processes that start together may still run one after the other, so such pairs count too.
        const isApart =
          (closed.get(earlier.event.connection) ?? Number.POSITIVE_INFINITY) <=
          (opened.get(later.event.connection) ?? 0);
        yield { earlier, later, distance: at + 1, isApart };
      }
    }
  }
}

/** Returns the calls that can run while this call is held: its own connection waits behind it. */
function runningWithout(held: ProgramCall, calls: readonly ProgramCall[]): readonly ProgramCall[] {
  const from = calls.indexOf(held);
  return calls.filter(({ event }, at) => at < from || event.connection !== held.event.connection);
}

function planPair(
  pair: Pair,
  rank: number,
  run: SeenRun,
  sites: SiteMap,
  arrivals = run.calls,
): readonly PlannedFault[] {
  const { earlier, later } = pair;
  const { calls, before } = run;
  const site = sites.get(earlier);
  // The gateway would hold the later call too, if both share a connection.
  const isInClient = earlier.event.connection === later.event.connection;
  const address = isInClient ? clientAddress(earlier, run) : heldAddress(earlier, arrivals);
  if (site === undefined || address === null) return [];
  const gapMs = later.event.atMs - earlier.event.atMs;
  const withinMs = MIN_WAIT_MS + 100 * Math.ceil((2 * gapMs) / 100);
  const until = { name: later.main.name, key: keyPatternOf(later) };
  // A call that another fault holds may be let go before this one comes.
  const place =
    later.event.held === undefined || isInClient
      ? {}
      : { untilPlace: narrowAddress(later, runningWithout(earlier, calls)).place };
  const where = isInClient ? ({ inClient: true } as const) : {};
  return [
    {
      id: JSON.stringify([before, address, until, isInClient]),
      aim: JSON.stringify([site.id, sites.get(later)?.id ?? later.main.name]),
      kind: 'order',
      site,
      rank: lacksScript(earlier) || lacksScript(later) ? RANK.further : rank,
      before,
      line: faultLine({ kind: 'hold', until, ...place, withinMs, ...where }, address),
      ...(isInClient ? {} : { pauseMs: earlier.event.held === undefined ? 0 : gapMs }),
    },
  ];
}
