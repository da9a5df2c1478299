/**
 * Injects random faults at a steady pace. The seed determines the faults. They are applied and removed through the command language.
 *
 * @module
 */

import type { ClusterControls } from '../contract/faults/controls.ts';
import {
  aimedAt,
  FaultGenerator,
  faultLine,
  needsLeader,
  type RandomFault,
  withoutLeader,
} from '../contract/faults/fault-generator.ts';
import { FAULT_TABLE, faultKindNamed, type RandomFaultKind } from '../contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../contract/faults/fault-period.ts';
import { pause } from './pause.ts';
import type { ShapePlayer } from './shape-player.ts';

export interface FaultMix {
  /** Kinds of fault to inject. Kinds that are impossible with this number of nodes are skipped. */
  readonly kinds: readonly RandomFaultKind[];
  /** Whether a fault of another kind joins every second fault after half of its time. */
  readonly overlaps?: boolean;
  /** Whether a shape of faults follows each fault. Only for built-in nodes that the test has started. */
  readonly hasShapes?: boolean;
}

export interface NemesisOptions extends FaultMix {
  readonly controls: ClusterControls;
  readonly nodes: number;
  readonly seed: number;
  readonly intervalMs: number;
  /** Durations of the faults in intervals, used in turn. Default: one interval each. */
  readonly lengths?: readonly number[];
  /** Time that the nodes have to converge after all faults are removed. */
  readonly convergeMs: number;
  /** For programs that need not report their roles: how long a fault waits until a node reports that it leads, or sends the most messages. */
  readonly leaderWaitMs?: number;
  /** Removes the test's faults of the nodes or links, and keeps the user's own. Default: commands that remove all faults of the kind. */
  readonly lift?: (of: 'nodes' | 'links') => Promise<void> | undefined;
  /** Returns milliseconds since the run began. */
  readonly nowMs: () => number;
}

/** Share of an interval during which the fault is active. The rest is for recovery. */
export const FAULT_SHARE = 0.6;

/** Minimum share of a fault's duration. If the run ends earlier than that, the fault is skipped. */
const MIN_SHARE = 0.25;

/** Time in which the messages of each node are counted. */
const LOOK_MS = 400;

/** Returns the total time during which at least one fault was active. */
export function inForceMs(periods: readonly FaultPeriod[]): number {
  let untilMs = 0;
  let totalMs = 0;
  for (const { fromMs, toMs } of [...periods].sort((a, b) => a.fromMs - b.fromMs)) {
    totalMs += Math.max(0, toMs - Math.max(fromMs, untilMs));
    untilMs = Math.max(untilMs, toMs);
  }
  return totalMs;
}

export class Nemesis {
  readonly #options: NemesisOptions;
  readonly #generator: FaultGenerator;
  readonly #periods: FaultPeriod[] = [];
  /** If set, plays a shape after each fault. */
  shapes: ShapePlayer | null = null;
  #hasRun = false;
  #refusal: string | null = null;

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.#generator = new FaultGenerator(options.kinds, options.nodes, options.seed);
  }

  get periods(): readonly FaultPeriod[] {
    return this.#periods;
  }

  /** Says why `run` has set no fault. Null if it has set one, or has not been called. */
  get whyNoFault(): string | null {
    if (!this.#hasRun || this.#periods.length > 0) return null;
    return `the test could set no fault: ${this.#refusal ?? 'no chosen kind of fault was possible in this cluster'}`;
  }

  /** Records a fault that other code applied and removed. */
  record(period: FaultPeriod): void {
    this.#periods.push(period);
  }

  /** Injects one fault after the other until the time is over. Its faults are removed when it resolves. */
  async run(durationMs: number, signal: AbortSignal): Promise<void> {
    const { intervalMs, lengths = [1], nowMs, controls, seed } = this.#options;
    this.#hasRun = true;
    await controls.execute(`seed ${seed >>> 0}`);
    const endsAt = nowMs() + durationMs;
    for (let turn = 0; nowMs() < endsAt && !signal.aborted; turn++) {
      const fault = await this.#aimed(this.#generator.next(await controls.status()), endsAt, signal);
      const startedAt = nowMs();
      const spanMs = intervalMs * (lengths[turn % lengths.length] ?? 1);
      const faultMs = Math.min(spanMs * FAULT_SHARE, endsAt - startedAt);
      const isLongEnough = turn === 0 || faultMs >= spanMs * FAULT_SHARE * MIN_SHARE;
      if (fault !== null && isLongEnough) await this.#fault(fault, faultMs, turn % 2 === 1, signal);
      const restMs = Math.min(spanMs - (nowMs() - startedAt), endsAt - nowMs());
      if (restMs > 0) await pause(restMs, signal);
      await this.#playShape(endsAt, signal);
    }
    if (this.#options.lift === undefined) await this.healAll();
  }

  async #playShape(endsAt: number, signal: AbortSignal): Promise<void> {
    const { intervalMs, nowMs } = this.#options;
    if (this.shapes === null || signal.aborted || endsAt - nowMs() < intervalMs) return;
    const ended = new AbortController();
    if (Number.isFinite(endsAt)) void pause(endsAt - nowMs(), ended.signal).then(() => ended.abort());
    const inTime = AbortSignal.any([signal, ended.signal]);
    try {
      const period = await this.shapes.play(inTime);
      if (period === null) return;
      this.#periods.push(period);
      await pause(intervalMs * (1 - FAULT_SHARE), inTime);
    } finally {
      ended.abort();
    }
  }

  /** Repeats the faults of an earlier run at the same times. All faults are removed when it resolves. */
  async repeat(plan: readonly FaultPeriod[], signal: AbortSignal): Promise<void> {
    const { nowMs } = this.#options;
    const repeated = plan.map(async ({ kind, line, fromMs, toMs }) => {
      await pause(fromMs - nowMs(), signal);
      if (signal.aborted) return;
      const known = faultKindNamed(kind) ?? 'partition';
      await this.during(known, line, () => pause(toMs - nowMs(), signal));
    });
    await Promise.all(repeated);
    await this.healAll();
  }

  /** Removes all faults. Resolves with true if every node then follows the same leader and has the same state. */
  async healAll(): Promise<boolean> {
    await this.removeAll();
    return this.converge();
  }

  async removeAll(): Promise<void> {
    for (const line of ['heal', 'try resume all', 'try revive all'])
      await this.#options.controls.execute(line);
  }

  async converge(): Promise<boolean> {
    const { controls, convergeMs } = this.#options;
    const { ok } = await controls.execute(`wait until converged within ${Math.ceil(convergeMs)}ms`);
    return ok;
  }

  /** Applies a fault, runs `work`, and removes the fault. Records the fault with its duration. Returns false if the fault could not be applied. */
  async during(
    kind: RandomFaultKind,
    line: string,
    work: () => Promise<void>,
    repair: readonly string[] = [],
  ): Promise<boolean> {
    const { controls, nowMs } = this.#options;
    const fromMs = nowMs();
    const { ok, text, resolvedLine = line } = await controls.execute(line);
    if (!ok) this.#refusal = `\`${line}\` failed: ${text}`;
    const setAtMs = nowMs();
    try {
      if (ok) await work();
    } finally {
      // A command that has lost its reply may still have changed a disk or a clock.
      for (const step of repair) await controls.execute(step);
      if (ok) {
        await this.#lift(kind);
        const toMs = FAULT_TABLE[kind].changes === 'nothing' ? setAtMs : nowMs();
        this.#periods.push({ kind, line: resolvedLine, fromMs, toMs });
      }
    }
    return ok;
  }

  async #lift(kind: RandomFaultKind): Promise<void> {
    const { controls, lift } = this.#options;
    const { changes } = FAULT_TABLE[kind];
    if (changes !== 'nodes' && changes !== 'links') return;
    if (lift !== undefined) await lift(changes);
    else if (changes === 'links') await controls.execute('heal');
    else await controls.execute(kind === 'kill' ? 'try revive all' : 'try resume all');
  }

  /** Waits for a leader if the fault needs one. If no node reports its role, names the node that sends the most messages twice in a row. */
  async #aimed(
    fault: RandomFault | null,
    runEndsAt: number,
    signal: AbortSignal,
  ): Promise<RandomFault | null> {
    const { leaderWaitMs = 0, nowMs, controls } = this.#options;
    if (fault === null || leaderWaitMs === 0 || !needsLeader(fault)) return fault;
    const endsAt = Math.min(runEndsAt, nowMs() + leaderWaitMs);
    let busiest: number | null = null;
    for (let isSame = false; !isSame && nowMs() < endsAt && !signal.aborted;) {
      if (((await controls.status())?.leader ?? null) !== null) return fault;
      const before: number | null = busiest;
      busiest = await this.#busiestNode(signal);
      isSame = busiest !== null && busiest === before;
    }
    return busiest === null ? fault : aimedAt(fault, busiest);
  }

  async #fault(
    fault: RandomFault,
    durationMs: number,
    mayOverlap: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { kind, repair } = fault;
    const line = faultLine(fault);
    const wait = (): Promise<void> =>
      mayOverlap && this.#options.overlaps === true
        ? this.#overlap(kind, durationMs, signal)
        : pause(durationMs, signal);
    if (await this.during(kind, line, wait, repair)) return;
    // The fault needs a leader, but there is none or the cluster does not report it.
    const busiest = needsLeader(fault) ? await this.#busiestNode(signal) : null;
    const other = faultLine(busiest === null ? withoutLeader(fault) : aimedAt(fault, busiest));
    if (other !== line) await this.during(kind, other, wait);
  }

  /** Adds a second fault for the second half of the time. */
  async #overlap(first: RandomFaultKind, durationMs: number, signal: AbortSignal): Promise<void> {
    const half = (): Promise<void> => pause(durationMs / 2, signal);
    await half();
    const second = this.#generator.beside(first, await this.#options.controls.status());
    if (second === null || !(await this.during(second.kind, faultLine(second), half, second.repair)))
      await half();
  }

  /** Returns the node that sends the most messages. In most protocols this is the leader. Null if no node sends more than the others. */
  async #busiestNode(signal: AbortSignal): Promise<number | null> {
    const before = await this.#sentByNode();
    await pause(LOOK_MS, signal);
    const sent = [...(await this.#sentByNode())].map(([node, count]) => ({
      node,
      count: count - (before.get(node) ?? 0),
    }));
    const [first, second] = sent.sort((one, other) => other.count - one.count);
    return first === undefined || first.count <= (second?.count ?? 0) ? null : first.node;
  }

  async #sentByNode(): Promise<ReadonlyMap<number, number>> {
    const sent = new Map<number, number>();
    const status = await this.#options.controls.status();
    // The link of a node to itself carries the messages of its clients.
    for (const { from, to, counters } of status?.links ?? [])
      if (from !== to) sent.set(from, (sent.get(from) ?? 0) + counters.sent);
    return sent;
  }
}
