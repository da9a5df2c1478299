/**
 * Plans the faults in the life of a connection: a broken handshake, a long outage, error replies, and a cut reply or message. They test
 * the client and not a call, so only a few calls get them: one ordinary call, and one call of each blocking command.
 *
 * @module
 */
import type { RecordedCall, RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply, isInteger } from '../../../src/contract/calls/recorded-reply.ts';
import { isSetUp } from '../match-notes.ts';
import { addressOf, blocks, isPubSub, type ProgramCall } from './calls.ts';
import { DEAD_MASTER } from './node-lines.ts';
import { cause, hasResult, planStrike, publishes, type SeenRun, strike } from './plan-faults.ts';
import { faultLine, type PlannedFault, RANK } from './planned-fault.ts';
import type { Site } from './sites.ts';

const BREAK = { kind: 'lose-command', closes: true } as const;
const BREAK_AFTER = { kind: 'break', at: 'after' } as const;
const UNBLOCKED = { kind: 'error', code: 'UNBLOCKED' } as const;
const HALF_REPLY = { kind: 'break', at: 'amid' } as const;

const nameOf = ({ args }: RecordedCall): string => args[0]?.toLowerCase() ?? '';

/** Returns the command with which the first connection that `isMeant` has begun, if that is part of a handshake. */
export function handshakeIn(
  events: readonly RecordedEvent[],
  isMeant = (_: number) => true,
): string | undefined {
  const first = events.find(event => event.kind === 'call' && isMeant(event.connection) && isSetUp(event));
  return first?.kind === 'call' ? nameOf(first) : undefined;
}

/** @param usual the handshake of a connection that was open before the run */
function planHandshake(call: ProgramCall, site: Site, run: SeenRun, usual?: string): readonly PlannedFault[] {
  const earlier = run.events.slice(0, run.events.indexOf(call.event));
  const name = handshakeIn(earlier, connection => connection === call.event.connection) ?? usual;
  if (name === undefined) return [];
  const { length } = earlier.filter(event => event.kind === 'call' && nameOf(event) === name);
  const before = [faultLine(BREAK, addressOf(call, run.calls, null))];
  const line = faultLine(BREAK, { pattern: { name, key: null }, place: length + 1 });
  return [{ aim: '', kind: 'connect', site, rank: RANK.usual, before, line }];
}

/** Breaks the connection before the longest pause between two calls. No call fails then, so the test goes on with the new connection. */
export function planIdleBreak(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): readonly PlannedFault[] {
  const calls = [...sites].filter(([call]) => !blocks(call) && !isPubSub(call));
  const pauseAfter = (at: number): number =>
    (calls[at + 1]?.[0].event.atMs ?? 0) - (calls[at]?.[0].event.atMs ?? 0);
  const [at] = [...calls.keys()].slice(0, -1).sort((a, b) => pauseAfter(b) - pauseAfter(a));
  const [call, site] = calls[at ?? -1] ?? [];
  if (site === undefined) return [];
  const steps = planStrike('connect', site, strike('idle', RANK.usual, BREAK_AFTER, call), run);
  return steps.map(step => ({ ...step, aim: 'life idle', isAlone: true }));
}

/** Breaks the last subscription once it is in place. A program that only listens has no later call that could carry this fault. */
export function planSubscriberBreak(
  run: SeenRun,
  sites: ReadonlyMap<ProgramCall, Site>,
): readonly PlannedFault[] {
  const [call, site] = [...sites].findLast(([each]) => isPubSub(each)) ?? [];
  if (call === undefined || site === undefined || !/^[ps]?subscribe$/.test(call.main.name)) return [];
  const steps = planStrike('connect', site, strike('listening', RANK.promising, BREAK_AFTER, call), run);
  return steps.map(step => ({ ...step, aim: 'life listening', isAlone: true }));
}

/**
 * Cuts a text, a list and a message. A parser that keeps such a beginning joins it with the replies on its next connection. Reads come
 * first, because the lost reply of a write has effects of its own. Among them, the longest reply leaves the most behind.
 */
export function planCuts(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): readonly PlannedFault[] {
  const sizeOf = ({ event }: ProgramCall): number => event.told?.length ?? 0;
  const answered = [...sites.keys()]
    .filter(call => hasResult(call) && !isPubSub(call) && !isEmptyReply(call.event.reply))
    .sort((a, b) => Number(a.isWrite) - Number(b.isWrite) || sizeOf(b) - sizeOf(a));
  const [text, list] = ['string', 'array'].map(type =>
    answered.find(({ event }) => event.reply?.type === type),
  );
  const heard = [...sites.keys()].find(call => publishes(call) && !isInteger(call.event.reply, 0));
  return [
    strike('text', RANK.promising, HALF_REPLY, text),
    strike('list', RANK.usual, HALF_REPLY, list),
    strike('other', RANK.usual, HALF_REPLY, (text ?? list) ? undefined : answered[0]),
    strike('message', RANK.promising, cause('cut-message'), heard),
  ].flatMap(each => {
    const site = each.call && sites.get(each.call);
    const steps = site === undefined ? [] : planStrike('cut', site, each, run);
    return steps.map(step => ({ ...step, aim: `life cut ${each.name}`, isAlone: true as const }));
  });
}

const asksForMaster = (event: RecordedEvent): boolean =>
  event.kind === 'call' &&
  /^(sentinel |cluster (slots|shards|nodes)$)/i.test(event.args.slice(0, 2).join(' '));

/**
 * Kills the master of a Sentinel or Cluster client for good. The call in the middle of the run gets the fault, because the connections and
 * subscriptions are in place by then.
 */
export function planDeadMaster(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): readonly PlannedFault[] {
  const [call, site] = [...sites][sites.size >> 1] ?? [];
  if (site === undefined || !run.events.some(asksForMaster)) return [];
  const kill = strike('dead master', RANK.promising, { kind: 'run', line: DEAD_MASTER.line }, call);
  const steps = planStrike('node', site, kill, { ...run, before: [DEAD_MASTER.before] });
  return steps.map(step => ({ ...step, aim: 'life dead master', isAlone: true, isDecisive: true }));
}

export function planConnections(
  run: SeenRun,
  sites: ReadonlyMap<ProgramCall, Site>,
  handshake?: string,
): readonly PlannedFault[] {
  const firsts = new Map<string, readonly [ProgramCall, Site]>();
  for (const [call, site] of sites) {
    const client = blocks(call) ? call.main.name : '';
    if (!firsts.has(client) && !isPubSub(call)) firsts.set(client, [call, site]);
  }
  const failsOver = run.events.some(asksForMaster);
  return [...firsts].reverse().flatMap(([client, [call, site]]) => {
    // The loop of a worker often stops or spins after an error, so a short search must reach these two runs.
    const rank = blocks(call) ? RANK.promising : RANK.usual;
    const outages = planStrike('outage', site, strike('first', rank, cause('long-outage'), call), run);
    return [
      ...planHandshake(call, site, run, handshake),
      // A client that fails over has code for this case alone, so even a short search must reach it.
      ...outages.map(step => (failsOver && blocks(call) ? { ...step, isDecisive: true } : step)),
      ...planStrike('loading', site, strike('first', rank, cause('loading'), call), run),
      ...planStrike('unblock', site, strike('first', rank, UNBLOCKED, blocks(call) ? call : undefined), run),
    ].map(step => ({ ...step, aim: `life ${step.kind} ${client}`, isAlone: true as const }));
  });
}
