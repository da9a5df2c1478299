/**
 * The stage of a scene: a running cluster that is controlled only with the command language.
 *
 * @module
 */

import { messageOf } from '../../base/text/errors.ts';
import { shorten } from '../../base/text/shorten.ts';
import { healLines } from '../../cluster/common/actions/heal-node.ts';
import { isFailed, isWon, type RecordedElection } from '../../cluster/common/actions/recorded-election.ts';
import type { ClusterHandle, CommandResult } from '../../cluster/control/handle.ts';
import type { ClusterStatus, NodeStatus, RaftStatus } from '../../contract/status/status.ts';
import type { TourPanel, VisiblePart } from '../view/activity-views.ts';
import { beginRecording, readRecording } from '../view/record-election.ts';
import type { EntryAt } from '../view/selected.ts';
import type { Claim } from './claims.ts';

/** Thrown if the cluster did not behave as the scene describes. The message contains the command and its result. */
export class SceneFailure extends Error {
  override readonly name = 'SceneFailure';
  readonly code = 'scene-failed';
}

/** One step of a scene: a caption announces what to watch, then the action follows. */
export interface SceneStep {
  /** Returns the caption. It is called when the step begins, so that the text can name nodes. */
  readonly caption: () => string;
  /** Resolves when the result that the caption announces is reached. @throws SceneFailure */
  readonly act: () => Promise<void>;
  /** Says what has happened. It appears below the caption after the action. */
  readonly result: () => string;
  /** What the caption and the question say about the cluster before the action. Time stands still while the user reads them. Every step but the first has claims. */
  readonly claims?: () => readonly Claim[];
  /** Panel that shows the step best; default: the panel of the scene. */
  readonly panel?: TourPanel;
  /** Replaces the parts of the scene for this step. */
  readonly visible?: readonly VisiblePart[];
  /** Returns the log entry that the caption explains, or null if it does not exist yet. */
  readonly entry?: () => EntryAt | null;
  /** Returns the election that the action has recorded. The screen replays it with the result, and waits at its decisive moment. */
  readonly election?: () => RecordedElection | null;
  /** Question to the user before the action. */
  readonly question?: SceneQuestion;
}

export interface SceneQuestion {
  readonly text: () => string;
  /** Correct answer; true: yes. */
  readonly answer: boolean;
  /** Misconception that leads to the wrong answer. */
  readonly belief: string;
}

export interface Scene {
  /** Name as typed after `scene`. */
  readonly name: string;
  readonly title: string;
  /** Minimum number of nodes for this scene. */
  readonly minNodes: number;
  /** Panel that shows the scene best. */
  readonly panel: TourPanel;
  /** The parts of the picture that the captions talk about. */
  readonly visible?: readonly VisiblePart[];
  /** The key whose value on each node the scene shows. */
  readonly key?: string;
  /** Set if a kill must lose all that was not synced. A simulated disk may otherwise keep a part. */
  readonly losesUnsynced?: true;
  /** Result at the end of the scene. */
  readonly end: string;
  /** Returns the steps for one run of the scene. The steps share their variables. */
  readonly play: (stage: Stage) => readonly SceneStep[];
}

type StagedCluster = Pick<ClusterHandle, 'execute' | 'status'>;

/** Default timeout for expected conditions. */
const WAIT_LIMIT = '20s';
const POLL_MS = 50;
/** Number of reads without a reply after which a scene stops waiting for a node. */
const MAX_PROBES = 3;

export class Stage {
  /** Id of the last call before the scene. */
  readonly afterCall: number;
  readonly #cluster: StagedCluster;
  readonly #open = new Set<Promise<CommandResult>>();
  #isClosed = false;

  /** @param before the status before the scene, if clients may have used the cluster */
  constructor(cluster: StagedCluster, before?: ClusterStatus) {
    this.afterCall = before?.calls?.at(-1)?.id ?? -1;
    this.#cluster = cluster;
  }

  /** Ends an action that still runs: its further commands fail without reaching the cluster. */
  close(): void {
    this.#isClosed = true;
  }

  status(): Promise<ClusterStatus> {
    return this.#cluster.status();
  }

  /** Runs commands one after the other. @throws SceneFailure for the first command that fails */
  async run(...lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      const result = await this.ask(line);
      if (result.kind !== 'done') throw new SceneFailure(`${shortened(line)}: ${result.text}`);
    }
  }

  /** Runs a command and returns its result, even if it fails. The picture shows no call of the sender `api`. */
  async ask(line: string, sender: 'tui' | 'api' = 'tui'): Promise<CommandResult> {
    const stopped = (text: string): CommandResult => ({ kind: 'failed', text, code: 'stopped' });
    if (this.#isClosed) return stopped('the scene is over');
    return this.#cluster.execute(line, sender).catch((error: unknown) => stopped(messageOf(error)));
  }

  /** Lets a client read a key through the leader. @throws SceneFailure if the key has another value */
  read(key: string, value: string): Promise<void> {
    return this.run(`expect value of ${key} is ${value}`, `get ${key}`);
  }

  /** @throws SceneFailure if the condition is not met before the timeout */
  until(condition: string, within = WAIT_LIMIT): Promise<void> {
    return this.run(`wait until ${condition} within ${within}`);
  }

  /** Waits until another node than `old` leads, and returns that node. @throws SceneFailure */
  async successorOf(old: number): Promise<number> {
    await this.until(`leader is not ${old}`);
    return leaderOf(await this.status());
  }

  /** Returns the round that has decided the election during an action, or else a failed one; null: the cluster cannot record. */
  async electionDuring(action: () => Promise<unknown>): Promise<RecordedElection | null> {
    const execute = (line: string): Promise<CommandResult> => this.ask(line);
    const id = await beginRecording(execute);
    await action();
    const record = id === null ? null : await readRecording(execute, id);
    const round = record?.episodes.findLast(isWon) ?? record?.episodes.findLast(isFailed);
    return record === null || round === undefined ? null : { ...record, episodes: [round] };
  }

  /** Whether the condition is met within a few seconds. */
  async comes(condition: string): Promise<boolean> {
    const result = await this.ask(`wait until ${condition} within 6s`);
    return result.kind === 'done';
  }

  /** Runs a command without waiting for its reply. It may take long or fail, as a write that cannot commit does. */
  start(line: string, sender: 'tui' | 'api' = 'tui'): void {
    const answer = this.ask(line, sender);
    this.#open.add(answer);
    void answer.finally(() => this.#open.delete(answer));
  }

  /**
   * Prevents elections until `allowElections`. Otherwise a busy machine that delays heartbeats could change the leader
   * in the middle of a step.
   */
  async forbidElections(): Promise<void> {
    await this.run('filter * * PreVote');
  }

  async allowElections(): Promise<void> {
    await this.run('filter * * PreVote off');
  }

  /** Stops the time between the nodes. @returns a function that restores the speed */
  async stopTime(): Promise<() => Promise<void>> {
    const { speed = 1 } = await this.status();
    // If the user has stopped time, or the cluster cannot stop it, the scene goes on as it is.
    // Stopped clocks would catch up with a log entry, which would change the logs that a scene explains.
    const isStopped =
      speed > 0 && (await this.#cluster.execute('speed 0 real-clocks', 'tui')).kind === 'done';
    return async () => {
      if (isStopped) await this.#cluster.execute(`speed ${speed} real-clocks`, 'tui');
    };
  }

  /** Resolves when all commands of `start` have their replies. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#open);
  }

  /**
   * Waits until a node that is cut off has given up all writes of `start`. Until then it would send them to the next leader.
   *
   * The replies do not prove this: a command stops waiting after some real time, also while time stands still for the node.
   * But requests time out in their order, so the node's own refusal of a later read does.
   *
   * @throws SceneFailure if the node executes the read, or never replies
   */
  async givenUpBy(node: number, key: string): Promise<void> {
    for (let probe = 0; probe < MAX_PROBES; probe++) {
      const result = await this.ask(`via ${node} get ${key}`, 'api');
      if (result.kind !== 'failed') throw new SceneFailure(`n${node} answered ${result.text}`);
      if (result.code !== 'unknown') return this.settled();
    }
    throw new SceneFailure(`n${node} does not reply`);
  }

  /** Waits for a condition that the command language cannot express. @throws SceneFailure */
  async see(what: string, holds: (status: ClusterStatus) => boolean, withinMs = 20_000): Promise<void> {
    const endMs = performance.now() + withinMs;
    for (;;) {
      if (holds(await this.status())) return;
      if (this.#isClosed || performance.now() > endMs)
        throw new SceneFailure(`not seen within ${withinMs} ms: ${what}`);
      await new Promise(resolve => setTimeout(resolve, POLL_MS));
    }
  }

  /** Repairs the cluster: all nodes run and keep the rules, disks and clocks are correct, all links are perfect, and all logs are equal, also after `lines`. */
  async restore(...lines: readonly string[]): Promise<void> {
    const { nodes, rules } = await this.status();
    await this.run('heal', ...(rules?.off ?? []).map(name => `rule ${name} on`), ...nodes.flatMap(healLines));
    await this.settle();
    if (lines.length === 0) return;
    await this.run(...lines);
    await this.settle();
  }

  /** Waits until all nodes agree. The delay before ensures that the reports are newer than the last command. */
  async settle(): Promise<void> {
    await this.run('wait 400ms');
    await this.until('converged', '30s');
  }
}

const LONGEST_SHOWN = 80;

function shortened(line: string): string {
  return shorten(line, LONGEST_SHOWN);
}

/** Returns the leader. @throws SceneFailure if there is none */
export function leaderOf(status: ClusterStatus): number {
  if (status.leader === null) throw new SceneFailure('there is no leader');
  return status.leader;
}

export function membersOf(status: ClusterStatus): readonly NodeStatus[] {
  return status.nodes.filter(node => node.state !== 'removed');
}

/** Returns all members but the leader. @throws SceneFailure if there is no leader */
export const followersOf = (status: ClusterStatus): readonly number[] =>
  membersOf(status).flatMap(({ node }) => (node === leaderOf(status) ? [] : node));

/** @throws SceneFailure if the node has not reported its state */
export function raftOf(status: ClusterStatus, node: number): RaftStatus {
  const raft = status.nodes[node]?.raft;
  if (raft == null) throw new SceneFailure(`n${node} has not reported`);
  return raft;
}
