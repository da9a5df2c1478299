/**
 * `random FAULTS every T for T`: injects one random fault after the other, and removes each before the next. The seed determines the faults.
 *
 * @module
 */

import { isPerfect, type LinkFaults, linkSettings, PERFECT_LINK } from '../../../../contract/link-faults.js';
import type { LinkStatus } from '../../../../contract/status/status.js';
import { ControlError } from '../../../common/rpc/control-error.js';
import type { FaultTargets } from '../../../control/handle.js';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.js';
import { isUp } from '../execution/resolve-nodes.js';
import type { DrawnFault, RandomFaultKind } from '../random-fault.js';
import { isolate, partition } from './shape-links.js';

export interface RandomFaults {
  readonly kind: 'random';
  readonly faults: readonly RandomFaultKind[];
  readonly everyMs: number;
  readonly forMs: number;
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
  const startedAt = context.now();
  const elapsedMs = () => context.now() - startedAt;
  const { everyMs, forMs } = action;
  const faults: DrawnFault[] = [];
  let applied = 0;
  const run = { isStopped: false, wake: (): void => {} };
  const stop = (): void => {
    run.isStopped = true;
    run.wake();
  };
  context.randomRuns.add(stop);
  try {
    // The intervals are fixed, so that a slow restart does not change the number of faults.
    for (let interval = 0; interval * everyMs < forMs && !run.isStopped; interval++) {
      const endMs = Math.min((interval + 1) * everyMs, forMs);
      const fromMs = elapsedMs();
      if (fromMs >= endMs) continue;
      const kind = action.faults[context.random.below(action.faults.length)] ?? 'drop';
      const fault = await tryApply(kind, context);
      await new Promise<void>((resolve, reject) => {
        run.wake = resolve;
        if (run.isStopped) resolve();
        else context.sleep(Math.max(1, endMs - elapsedMs())).then(resolve, reject);
      });
      if (fault === null) continue;
      applied++;
      faults.push({ kind, line: fault.line, repair: fault.repair, fromMs, toMs: elapsedMs() });
      if (faults.length > MAX_LISTED) faults.shift();
      await fault.lift();
    }
  } finally {
    context.randomRuns.delete(stop);
  }
  return {
    text: `${run.isStopped ? 'stopped after ' : ''}${applied} random faults, all lifted`,
    data: { faults },
  };
};

/** Ends every running `random` command. Each one removes its current fault. @throws ControlError `refused` if none runs */
export const stopRandomFaults = ({ randomRuns }: ExecutionContext): string => {
  if (randomRuns.size === 0) throw new ControlError('refused', 'no random command is running');
  for (const stop of randomRuns) stop();
  return 'the random faults end';
};

const tryApply = async (kind: RandomFaultKind, context: ExecutionContext): Promise<AppliedFault | null> => {
  try {
    return await applyFault(kind, context);
  } catch (error) {
    if (error instanceof ControlError) return null;
    throw error;
  }
};

const applyFault = async (kind: RandomFaultKind, context: ExecutionContext): Promise<AppliedFault> => {
  const { control } = context;
  const before = control.status().links;
  switch (kind) {
    case 'kill': {
      const node = drawUp(context);
      control.note({ code: 'random-fault', message: `kill ${node}` }, node);
      await control.perform({ kind: 'kill', node });
      return { line: `kill ${node}`, repair: [`revive ${node}`], lift: () => reviveUnlessUp(node, context) };
    }
    case 'pause': {
      const node = drawUp(context);
      control.note({ code: 'random-fault', message: `pause ${node}` }, node);
      await control.perform({ kind: 'pause', node });
      return { line: `pause ${node}`, repair: [`resume ${node}`], lift: () => resumeIfPaused(node, context) };
    }
    case 'isolate':
    case 'partition': {
      const shape =
        kind === 'partition'
          ? partition({ kind: 'random' }, context)
          : isolate(oneNode(drawUp(context)), context);
      const { text, data } = await whereReached(shape, { text: kind });
      control.note({ code: 'random-fault', message: text });
      return linkFault((data as FaultTargets | undefined)?.line ?? kind, before, context);
    }
    case 'drop':
    case 'delay':
    case 'duplicate':
    case 'reorder':
    case 'clog': {
      const node = drawUp(context);
      const faults = drawLinkFaults(kind, context);
      control.note(
        { code: 'random-fault', message: `${kind} from ${node}: ${JSON.stringify(faults)}` },
        node,
      );
      await whereReached(control.perform({ kind: 'link', from: node, to: null, faults }), undefined);
      const [setting] = linkSettings({ ...PERFECT_LINK, ...faults });
      return linkFault(`${setting?.name} ${node} * ${setting?.value}`, before, context);
    }
  }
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

const oneNode = (node: number) => ({ kind: 'picks', picks: [{ kind: 'node', node }] }) as const;

const drawUp = (context: ExecutionContext): number => {
  const [node] = context.draw(context.control.status().nodes.filter(isUp), 1);
  if (node === undefined) throw new ControlError('node-down', 'no node is up');
  return node.node;
};

const drawLinkFaults = (
  kind: 'drop' | 'delay' | 'duplicate' | 'reorder' | 'clog',
  { random }: ExecutionContext,
): Partial<LinkFaults> => {
  switch (kind) {
    case 'drop':
      return { drop: (1 + random.below(9)) / 10 };
    case 'delay':
      return { delayMs: 10 + random.below(190), jitterMs: random.below(100) };
    case 'duplicate':
      return { duplicate: (1 + random.below(5)) / 10 };
    case 'reorder':
      return { reorder: (1 + random.below(5)) / 10 };
    case 'clog':
      return { clogged: true };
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
    const changes = before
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
