/**
 * `random FAULTS every T for T`: injects one random fault after the other, and removes each before the next. The seed determines the faults.
 *
 * The harness's `Nemesis` draws from the same `FaultGenerator`, but has another pace. It leaves time for recovery after each fault, and
 * times each fault from its start. Here, the faults fill fixed intervals.
 *
 * @module
 */

import {
  FaultGenerator,
  faultLine,
  type RandomFault,
  withoutLeader,
} from '../../../../contract/faults/fault-generator.ts';
import { FAULT_TABLE, type RandomFaultKind } from '../../../../contract/faults/fault-kinds.ts';
import { hasFault, type LinkFaultName, linkSettings } from '../../../../contract/link-faults.ts';
import type { LinkStatus } from '../../../../contract/status/status.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { FaultTargets } from '../../../control/handle.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import type { RunningRandom } from '../execution/fault-leases.ts';
import {
  changeLayers,
  inLayer,
  linkIn,
  type NodeFault,
  newLayerName,
  nodeFaultsOf,
  repairsOf,
  whereReached,
} from '../execution/fault-undo.ts';
import { resolvePick } from '../execution/resolve-nodes.ts';
import { type SenderEnd, SenderGone } from '../execution/sender-end.ts';
import type { DrawnFault, RandomOutcome } from '../random-fault.ts';
import { membersOf } from './shape-links.ts';

export interface RandomFaults {
  readonly kind: 'random';
  readonly faults: readonly RandomFaultKind[];
  readonly everyMs: number;
  readonly forMs: number;
  /** Set if a fault of another kind joins every second fault after half of its time. */
  readonly overlaps?: true;
}

interface AppliedFault extends Pick<DrawnFault, 'line' | 'keeps'> {
  /** Takes the fault back, and returns commands with the same effect. */
  readonly lift: () => Promise<readonly string[]>;
}

/** The answer lists this many faults. Of more, it lists the last ones. */
const MAX_LISTED = 10_000;

/** Faults that cannot be applied at the moment are skipped. @throws any error while a fault is removed */
export const runRandomFaults = async (
  action: RandomFaults,
  context: ExecutionContext,
  ends: readonly SenderEnd[],
): Promise<CommandAnswer> => {
  const run = new RandomRun(action, context);
  let isAbandoned = false;
  const abandon = (): Promise<void> => {
    isAbandoned = true;
    return run.stop();
  };
  context.randomRuns.add(run);
  for (const end of ends) end.tasks.add(abandon);
  try {
    const answer = await run.answer;
    if (isAbandoned) throw new SenderGone(`${answer.text}, because their sender was gone or silent`);
    return answer;
  } finally {
    context.randomRuns.delete(run);
    for (const end of ends) end.tasks.delete(abandon);
  }
};

class RandomRun implements RunningRandom {
  readonly held = new Set<NodeFault>();
  readonly answer: Promise<CommandAnswer>;
  readonly #action: RandomFaults;
  readonly #context: ExecutionContext;
  readonly #generator: FaultGenerator;
  readonly #startedAt: number;
  readonly #faults: DrawnFault[] = [];
  #applied = 0;
  #isStopped = false;
  #wake = (): void => {};

  constructor(action: RandomFaults, context: ExecutionContext) {
    this.#action = action;
    this.#context = context;
    this.#generator = new FaultGenerator(
      action.faults,
      membersOf(context).length,
      context.random.below(2 ** 31),
    );
    this.#startedAt = context.now();
    this.answer = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#wake();
    await this.answer.catch(() => {});
  }

  async #run(): Promise<CommandAnswer> {
    const { everyMs, forMs, overlaps } = this.#action;
    let planned = 0;
    let drawn = 0;
    // The intervals are fixed, so that a slow restart does not change the number of faults.
    for (; planned * everyMs < forMs && !this.#isStopped; planned++) {
      const endMs = Math.min((planned + 1) * everyMs, forMs);
      if (this.#elapsedMs() >= endMs) continue;
      const fault = this.#generator.next(this.#context.control.status());
      if (await this.#hold(fault, endMs, overlaps === true && planned % 2 === 1)) drawn++;
    }
    return {
      text: `${this.#isStopped ? 'stopped after ' : ''}${this.#applied} random faults, all lifted`,
      data: { faults: this.#faults, planned, drawn } satisfies RandomOutcome,
    };
  }

  /** Applies a fault, waits until `endMs`, and removes the fault. Returns false if it could not be applied. */
  async #hold(fault: RandomFault | null, endMs: number, addsSecond: boolean): Promise<boolean> {
    const fromMs = this.#elapsedMs();
    const applied = fault === null || this.#isStopped ? null : await this.#apply(fault).catch(skip);
    const setAtMs = this.#elapsedMs();
    try {
      if (fault !== null && addsSecond) {
        await this.#sleepUntil((fromMs + endMs) / 2);
        await this.#hold(this.#generator.beside(fault.kind, this.#context.control.status()), endMs, false);
      } else await this.#sleepUntil(endMs);
    } finally {
      if (fault !== null && applied !== null) {
        const toMs = FAULT_TABLE[fault.kind].changes === 'nothing' ? setAtMs : this.#elapsedMs();
        const { lift, ...lines } = applied;
        this.#applied++;
        this.#faults.push({ kind: fault.kind, ...lines, repair: await lift(), fromMs, toMs });
        if (this.#faults.length > MAX_LISTED) this.#faults.shift();
      }
    }
    return applied !== null;
  }

  async #apply(fault: RandomFault): Promise<AppliedFault> {
    const { control } = this.#context;
    const { links, leader } = control.status();
    mustKillOnlyRunning(fault, this.#context);
    const drawnLine = faultLine(withNamedNode(leader === null ? withoutLeader(fault) : fault, this.#context));
    const { changes } = FAULT_TABLE[fault.kind];
    const startedAtMs =
      changes === 'nodes'
        ? control.transcript?.startCommand({ code: 'random-fault', message: drawnLine })
        : undefined;
    const layer = newLayerName();
    const layered = this.#context.child(inLayer(control, layer));
    const { data } = await whereReached(layered.runUnlogged(drawnLine), { text: '' });
    const { line = drawnLine, groups = [] } = (data ?? {}) as Partial<FaultTargets>;
    const nodes = groups.flat();
    const own = nodeFaultsOf(control.status()).filter(({ node, part, repair }) =>
      part === 'process' ? changes === 'nodes' && nodes.includes(node) : fault.repair?.includes(repair),
    );
    const held = own.map(({ line, stamp }) => ({ line, stamp }));
    control.note(
      { code: 'random-fault', message: line, held, ...(startedAtMs !== undefined && { startedAtMs }) },
      nodes.length === 1 ? nodes[0] : undefined,
    );
    if (changes === 'links') {
      const keeps = keptLines(fault.kind, links, control.status().links);
      return { line, ...(keeps.length > 0 && { keeps }), lift: () => changeLayers(control, 'remove', layer) };
    }
    for (const each of own) this.held.add(each);
    return { line, lift: async () => (await Promise.all(own.map(each => this.#lift(each)))).flat() };
  }

  async #lift(fault: NodeFault): Promise<readonly string[]> {
    const repairs = repairsOf(fault, this.#context.control.status());
    for (const line of repairs) await this.#context.runUnlogged(line);
    this.held.delete(fault);
    return repairs;
  }

  #elapsedMs(): number {
    return this.#context.now() - this.#startedAt;
  }

  #sleepUntil(endMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#wake = resolve;
      if (this.#isStopped) resolve();
      else this.#context.sleep(Math.max(1, endMs - this.#elapsedMs())).then(resolve, reject);
    });
  }
}

/** Ends every running `random` command. Each one removes its current fault. @throws ControlError `refused` if none runs */
export function stopRandomFaults({ randomRuns }: ExecutionContext): CommandAnswer {
  if (randomRuns.size === 0) throw new ControlError('refused', 'no random command is running');
  for (const run of randomRuns) void run.stop();
  return { text: 'the random faults end' };
}

/** `kill random` takes a paused node if too few run, and its repair would end that pause. @throws ControlError */
function mustKillOnlyRunning(
  { kind, words: [, , count = 1] }: RandomFault,
  { control }: ExecutionContext,
): void {
  if (kind === 'kill' && control.status().nodes.filter(({ state }) => state === 'up').length < Number(count))
    throw new ControlError('bad-value', 'too few nodes are up');
}

/** The answers of `cut` and `clog` have no line that repeats them, so their node is chosen here. */
function withNamedNode(fault: RandomFault, context: ExecutionContext): RandomFault {
  if (fault.kind !== 'one-way' && fault.kind !== 'clog') return fault;
  const words = fault.words.map(kind =>
    kind === 'leader' || kind === 'random' ? resolvePick({ kind }, context) : kind,
  );
  return { ...fault, words };
}

function skip(error: unknown): null {
  if (error instanceof ControlError) return null;
  throw error;
}

/** The fault that the plain command of a kind replaces on every link. */
const REPLACED: Partial<Record<RandomFaultKind, LinkFaultName>> = {
  partition: 'edit',
  drop: 'edit',
  delay: 'delay',
  duplicate: 'duplicate',
  reorder: 'reorder',
};

function keptLines(
  kind: RandomFaultKind,
  before: readonly LinkStatus[],
  now: readonly LinkStatus[],
): readonly string[] {
  return before.flatMap(link =>
    linkSettings((linkIn(now, link) ?? link).faults)
      .filter(({ name }) => name === REPLACED[kind] && hasFault(link.faults, name))
      .map(({ name, value }) => `${name} ${link.from} ${link.to} ${value}`),
  );
}
