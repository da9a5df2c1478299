/**
 * `random FAULTS every T for T`: injects one random fault after the other, and removes each before the next. The seed determines the faults.
 *
 * @module
 */

import {
  FaultGenerator,
  faultLine,
  type RandomFault,
  withoutLeader,
} from '../../../../contract/faults/fault-generator.js';
import { FAULT_TABLE, type RandomFaultKind } from '../../../../contract/faults/fault-kinds.js';
import { isPerfect, linkSettings } from '../../../../contract/link-faults.js';
import type { LinkStatus } from '../../../../contract/status/status.js';
import { ControlError } from '../../../common/rpc/control-error.js';
import type { FaultTargets } from '../../../control/handle.js';
import { withLaterNodes } from '../../../router/inherited-faults.js';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.js';
import type { DrawnFault, RandomOutcome } from '../random-fault.js';
import { membersOf } from './shape-links.js';

export interface RandomFaults {
  readonly kind: 'random';
  readonly faults: readonly RandomFaultKind[];
  readonly everyMs: number;
  readonly forMs: number;
  /** Set if a fault of another kind joins every second fault after half of its time. */
  readonly overlaps?: true;
}

type Lift = () => void | Promise<void>;

interface AppliedFault extends Pick<DrawnFault, 'line' | 'repair'> {
  readonly lift: Lift;
}

/** The answer lists this many faults. Of more, it lists the last ones. */
const MAX_LISTED = 10_000;

/** Faults that cannot be applied at the moment are skipped. @throws any error while a fault is removed */
export const runRandomFaults = async (
  action: RandomFaults,
  context: ExecutionContext,
): Promise<CommandAnswer> => {
  const run = new RandomRun(action, context);
  context.randomRuns.add(run.stop);
  try {
    return await run.run();
  } finally {
    context.randomRuns.delete(run.stop);
  }
};

class RandomRun {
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
  }

  readonly stop = (): void => {
    this.#isStopped = true;
    this.#wake();
  };

  async run(): Promise<CommandAnswer> {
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
    const applied = fault === null || this.#isStopped ? null : await tryApply(fault, this.#context);
    const setAtMs = this.#elapsedMs();
    if (fault !== null && addsSecond) {
      await this.#sleepUntil((fromMs + endMs) / 2);
      await this.#hold(this.#generator.beside(fault.kind, this.#context.control.status()), endMs, false);
    } else await this.#sleepUntil(endMs);
    if (fault === null || applied === null) return false;
    const toMs = FAULT_TABLE[fault.kind].changes === 'nothing' ? setAtMs : this.#elapsedMs();
    this.#applied++;
    this.#faults.push({ kind: fault.kind, line: applied.line, repair: applied.repair, fromMs, toMs });
    if (this.#faults.length > MAX_LISTED) this.#faults.shift();
    await applied.lift();
    return true;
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
export const stopRandomFaults = ({ randomRuns }: ExecutionContext): string => {
  if (randomRuns.size === 0) throw new ControlError('refused', 'no random command is running');
  for (const stop of randomRuns) stop();
  return 'the random faults end';
};

const tryApply = async (fault: RandomFault, context: ExecutionContext): Promise<AppliedFault | null> => {
  try {
    return await applyFault(fault, context);
  } catch (error) {
    if (error instanceof ControlError) return null;
    throw error;
  }
};

const applyFault = async (fault: RandomFault, context: ExecutionContext): Promise<AppliedFault> => {
  const { links, leader } = context.control.status();
  const drawnLine = faultLine(leader === null ? withoutLeader(fault) : fault);
  const { data } = await whereReached(context.runUnlogged(drawnLine), { text: '' });
  const { line = drawnLine, groups = [] } = (data ?? {}) as Partial<FaultTargets>;
  const nodes = groups.flat();
  context.control.note({ code: 'random-fault', message: line }, nodes.length === 1 ? nodes[0] : undefined);
  const { changes } = FAULT_TABLE[fault.kind];
  if (changes === 'links') return linkFault(line, links, context);
  if (changes === 'nodes') {
    const [verb, liftOne] = fault.kind === 'kill' ? ['revive', reviveUnlessUp] : ['resume', resumeIfPaused];
    const lift = async () => void (await Promise.all(nodes.map(node => liftOne(node, context))));
    return { line, repair: [`${verb} ${nodes.join()}`], lift };
  }
  const { repair = [] } = fault;
  const lift = async (): Promise<void> => {
    for (const step of repair) await context.runUnlogged(step);
  };
  return { line, repair, lift };
};

/** Ignores hosts that cannot be reached: they receive the change when they are back. @returns `otherwise` if a host was not reached */
const whereReached = async <T>(change: T | Promise<T>, otherwise: T): Promise<T> => {
  try {
    return await change;
  } catch (error) {
    if (error instanceof ControlError && error.code === 'hosts-missed') return otherwise;
    throw error;
  }
};

/** Describes a fault that has just changed the links from `before`. */
const linkFault = (
  line: string,
  before: readonly LinkStatus[],
  { control }: ExecutionContext,
): AppliedFault => ({
  line,
  repair: repairOf(before, control.status().links),
  lift: async () => {
    const changes = withLaterNodes(before, control.matrix().length)
      .filter(({ from, to }) => from !== to)
      .map(({ from, to, faults }) => Promise.resolve(control.perform({ kind: 'link', from, to, faults })));
    await whereReached(Promise.all(changes), []);
  },
});

function repairOf(before: readonly LinkStatus[], now: readonly LinkStatus[]): readonly string[] {
  if (before.every(({ faults }) => isPerfect(faults))) return ['heal'];
  return before.flatMap(({ from, to, faults }, place) =>
    linkSettings(faults, now[place]?.faults).map(({ name, value }) => `${name} ${from} ${to} ${value}`),
  );
}

const stateOf = (node: number, { control }: ExecutionContext) =>
  control.status().nodes.find(status => status.node === node)?.state;

/** Revives the node, unless another user has revived it already. */
const reviveUnlessUp = async (node: number, context: ExecutionContext): Promise<void> => {
  const state = stateOf(node, context);
  if (state === 'down' || state === 'faulty') await context.control.perform({ kind: 'revive', node });
};

const resumeIfPaused = async (node: number, context: ExecutionContext): Promise<void> => {
  if (stateOf(node, context) === 'paused') await context.control.perform({ kind: 'resume', node });
};
