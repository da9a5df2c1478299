/**
 * One run of the sweep: a change, one fault at one of its steps, and the checks afterwards.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { messageOf } from '../../../src/base/text/errors.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { membersOf, nodeOf } from '../../../src/store/node/peer-id.ts';
import type { Change } from './changes.ts';
import { Stage, type Step } from './stage.ts';

/** A short fault outlasts an election. Each fifth one also outlasts the retries of the command. */
const FAULT_MS = [2_000, 2_000, 2_000, 2_000, 20_000];

export type Fault =
  | { readonly kind: 'crash' | 'pause'; readonly node: number }
  | { readonly kind: 'power cut' | 'lost message' | 'none' };

export interface Trial {
  readonly change: Change;
  readonly hasLoad: boolean;
  /** Number of steps before the fault. A lost message is the last of them. */
  readonly step: number;
  readonly fault: Fault;
  /** Chooses the duration of the fault, and the majority that returns first. */
  readonly variant: number;
}

export interface TakenStep extends Step {
  /** Steps of one event have no moment between them at which a node could stop. */
  readonly event: number;
  readonly isAfterReply: boolean;
}

function majoritiesOf(
  nodes: readonly number[],
  size = Math.floor(nodes.length / 2) + 1,
): readonly (readonly number[])[] {
  if (size === 0) return [[]];
  return nodes.flatMap((node, at) =>
    majoritiesOf(nodes.slice(at + 1), size - 1).map(rest => [node, ...rest]),
  );
}

/** Returns the steps until the fault, or until the end of the change. @throws if a check fails */
async function runTrial(trial: Trial): Promise<readonly TakenStep[]> {
  const { change, hasLoad, fault, variant } = trial;
  let steps: readonly TakenStep[] = [];
  await Stage.with(change.layout, change.voters, async stage => {
    stage.hasLoad = hasLoad;
    await change.prepare?.(stage);
    const command = new Command(stage, change);
    steps = await runToStep(stage, command, trial);
    if (fault.kind === 'crash') await stage.crash(fault.node);
    if (fault.kind === 'pause') await stage.signal(fault.node, 'pause');
    if (fault.kind === 'power cut') stage.cutPower();
    if (!(await stage.runUntil(command.isFinished, FAULT_MS[variant % FAULT_MS.length]))) {
      if ('node' in fault && canSpare(change, fault.node)) await stage.call('read');
      if ('node' in fault) await stage.signal(fault.node, fault.kind === 'pause' ? 'resume' : 'revive');
      await stage.startAll();
      await command.finish();
    }
    const majorities = majoritiesOf(change.wanted);
    await checkMajority(stage, majorities[variant % majorities.length] ?? []);
    await checkMembers(stage, change.wanted);
  });
  return steps;
}

/** Whether a majority of the old voters and one of the new voters work without the node. */
function canSpare({ voters, wanted, unreliable }: Change, node: number): boolean {
  // A new node that shares a host takes the last old node with it.
  const stopped = node === unreliable ? voters - 1 : node;
  const old = Array.from({ length: voters }, (_, each) => each);
  return [old, wanted].every(
    group => 2 * group.filter(each => each !== stopped && each !== unreliable).length > group.length,
  );
}

async function runToStep(
  stage: Stage,
  command: Command,
  { step, fault }: Trial,
): Promise<readonly TakenStep[]> {
  const steps: TakenStep[] = [];
  let event = 0;
  stage.onStep = taken =>
    steps.push({ ...taken, event, isAfterReply: command.hasSucceeded }) !== step ||
    fault.kind !== 'lost message';
  await stage.runUntil(() => {
    event++;
    return steps.length >= step || command.isFinished();
  });
  stage.onStep = () => true;
  assert.ok(
    fault.kind === 'none' ? command.isFinished() : steps.length >= step,
    `the run has ended after ${steps.length} steps`,
  );
  return steps;
}

/** The change as its operator sees it. */
class Command {
  readonly #stage: Stage;
  readonly #change: Change;
  readonly #server: Stage['server'];
  #reply: CommandResult | null = null;
  #hasSucceeded: boolean;

  constructor(stage: Stage, change: Change) {
    this.#stage = stage;
    this.#change = change;
    this.#server = stage.server;
    this.#hasSucceeded = change.line === undefined;
    if (change.line === undefined) return;
    void stage.server.execute(change.line).then(reply => {
      this.#reply = reply;
      if (reply.kind === 'done') this.#succeeded();
    });
  }

  get hasSucceeded(): boolean {
    return this.#hasSucceeded;
  }

  readonly isFinished = (): boolean => this.#hasSucceeded && (this.#change.isFinished?.(this.#stage) ?? true);

  #succeeded(): void {
    const { newHost } = this.#change;
    this.#hasSucceeded = true;
    if (newHost !== undefined) this.#stage.startHost(newHost.address, newHost.nodes);
  }

  /** Waits for the reply, and repeats the command unless it has succeeded. Call this when all nodes are back. */
  async finish(): Promise<void> {
    const stage = this.#stage;
    const { line = '', already } = this.#change;
    const hasEnded = (): boolean => this.#hasSucceeded || this.#reply !== null || this.#server.hasEnded;
    assert.ok(await stage.runUntil(hasEnded), 'the command gives no reply');
    if (!this.#hasSucceeded) {
      await stage.call('read');
      checkWrites(stage);
      this.#checkFailure();
      await stage.repeat(line, already);
      this.#succeeded();
    }
    assert.ok(await stage.runUntil(this.isFinished), `the change does not end: ${stage.describe()}`);
  }

  #checkFailure(): void {
    const reply = this.#reply;
    if (reply?.kind !== 'failed' || /outcome unknown/.test(reply.text)) return;
    const { leader, nodes } = this.#stage.room;
    const { voters = [], learners = [] } = leader?.driver.configuration ?? {};
    const draining = nodes.filter(({ driver }) => driver.phase === 'draining');
    assert.deepEqual(
      [voters.length, learners.length, draining.length],
      [this.#change.voters, 0, 0],
      `"${reply.text}" has left ${voters.length} voters, ${learners.length} learners and ${draining.length} closed nodes`,
    );
    if (this.#change.layout === 'one host')
      assert.equal(this.#stage.first.disk.read()?.host, undefined, `"${reply.text}" has converted the host`);
  }
}

/** Cuts the power at once. The majority alone must then take a write. */
async function checkMajority(stage: Stage, majority: readonly number[]): Promise<void> {
  stage.hasLoad = false;
  stage.cutPower();
  stage.isSilent = node => !majority.includes(node);
  await stage.startAll();
  await stage.call('write');
  checkWrites(stage);
  stage.isSilent = () => false;
}

function checkWrites({ room }: Stage): void {
  const lost = room.acknowledged.filter(key => room.leader?.machine.readWords(['GET', key]) == null);
  assert.deepEqual(lost, [], `acknowledged writes are lost: ${lost}`);
}

/** Waits until the log, the running nodes and `cluster.json` all have exactly these members. */
export async function checkMembers(stage: Stage, wanted: readonly number[]): Promise<void> {
  const { room } = stage;
  const views = (): readonly string[] => {
    const leader = room.leader?.driver;
    const { nodes = [], elsewhere = [] } = stage.first.disk.read() ?? {};
    return [
      leader?.configuration.voters.map(nodeOf) ?? [],
      leader === undefined ? [] : [...membersOf(leader.configuration)].map(nodeOf),
      room.nodes.map(({ driver }) => driver.node),
      room.nodes
        .filter(({ driver }) => driver.stateHash === leader?.stateHash)
        .map(({ driver }) => driver.node),
      [...nodes, ...elsewhere].filter(({ isRemoved }) => !isRemoved).map(({ node }) => node),
    ].map(view => view.toSorted().join());
  };
  await room
    .until('all agree on the members', () => views().every(view => view === wanted.join()))
    .catch((error: Error) => {
      assert.fail(`${error.message}; voters, members, running, equal, stored: ${views().join(' | ')}`);
    });
}

/**
 * Runs the change without a fault, and returns a trial for each fault at each of its steps.
 *
 * Each node crashes and pauses before the first step, and after each of its own. Between two of them it sends and stores nothing, so the
 * others cannot tell at which of their steps it has stopped.
 */
export async function trialsOf(change: Change, hasLoad: boolean): Promise<readonly Trial[]> {
  const whole = {
    change,
    hasLoad,
    step: Number.POSITIVE_INFINITY,
    fault: { kind: 'none' },
    variant: 0,
  } as const;
  const steps = (await runTrial(whole)).filter(step => !(change.endsWithReply && step.isAfterReply));
  const stops = (node: number): readonly Fault[] => [
    { kind: 'crash', node },
    { kind: 'pause', node },
  ];
  const atStart = Array.from({ length: change.voters }, (_, node) => stops(node)).flat();
  const later = steps.map(({ isMessage, node, event }, at): readonly Fault[] => {
    const losses: readonly Fault[] = isMessage ? [{ kind: 'lost message' }] : [];
    if (steps[at + 1]?.event === event) return losses;
    return [...losses, { kind: 'power cut' }, ...(node === null ? [] : stops(node))];
  });
  const interrupted = [atStart, ...later].flatMap((faults, step) =>
    faults.map(fault => ({ ...whole, step, fault })),
  );
  return [...majoritiesOf(change.wanted).map(() => whole), ...interrupted].map((trial, variant) => ({
    ...trial,
    variant,
  }));
}

export async function failuresOf(trials: readonly Trial[]): Promise<readonly string[]> {
  const failures: string[] = [];
  for (const trial of trials) {
    const { variant, fault, step } = trial;
    await runTrial(trial).catch((error: unknown) => {
      failures.push(`run ${variant + 1}, ${JSON.stringify(fault)} at step ${step}: ${messageOf(error)}`);
    });
  }
  return failures;
}

export const nameOf = ({ name, voters }: Change, hasLoad: boolean): string =>
  `${name}, size ${voters}, ${hasLoad ? 'under load' : 'idle'}`;
