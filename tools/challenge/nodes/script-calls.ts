/**
 * Finds a node of a tested program that executes a key command of a script. Unlike the nodes of raftkv, these nodes start without a leader,
 * and need not forward a request.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConnectionAnswer } from '../../../src/cluster/common/actions/action.ts';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { NOT_EXECUTED } from './node-lin-kv.ts';
import type { OwnNodesSpec } from './own-nodes-spec.ts';

interface Nodes {
  status(): ClusterStatus;
}

/** After this time, or after a longer `--start-timeout`, a script goes on without a first leader. */
const FIRST_ELECTION_MS = 15_000;
const POLL_MS = 25;
/** Interval between two rounds of requests, so that a node without a leader is not flooded. */
const ROUND_MS = 200;

export class ScriptCalls {
  readonly #nodes: Nodes;
  readonly #spec: OwnNodesSpec;
  /** End of the wait for the first election. Null: no line has waited yet. */
  #electionEndMs: number | null = null;
  #hasHadLeader = false;
  #isClosed = false;

  constructor(nodes: Nodes, spec: OwnNodesSpec) {
    this.#nodes = nodes;
    this.#spec = spec;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Call this with each status, so that a later loss of the leader does not look like the time before the first election. */
  observe({ leader, leaderSource }: ClusterStatus): void {
    this.#hasHadLeader ||= leader !== null || leaderSource === 'inferred';
  }

  /** See `ClusterControl`. */
  awaitFirstElection(): Promise<void> | null {
    this.#electionEndMs ??= performance.now() + Math.max(FIRST_ELECTION_MS, this.#spec.startTimeoutMs);
    return this.#awaitsElection() ? this.#while(() => this.#awaitsElection()) : null;
  }

  /**
   * Sends a command to the leader, and then to the other nodes as long as each node answers that it has not executed the command. Any other
   * outcome is final, above all an unknown one.
   *
   * @throws ControlError `node-down`
   */
  async askInTurn(ask: (node: number) => Promise<ConnectionAnswer>): Promise<ConnectionAnswer> {
    const endMs = performance.now() + this.#spec.config.rpcTimeoutMs;
    const hasTime = (): boolean => !this.#isClosed && performance.now() < endMs;
    // During an election, a follower would forward the command to the old leader, and its outcome would be unknown.
    await this.#while(() => hasTime() && isElecting(this.#nodes.status()));
    for (;;) {
      const refusals: ConnectionAnswer[] = [];
      for (const node of this.#leaderFirst()) {
        if (!this.#leaderFirst().includes(node)) continue;
        const answer = await ask(node);
        if (!NOT_EXECUTED.test(errorOf(answer))) return answer;
        refusals.push(answer);
      }
      const [first] = refusals;
      if (first === undefined) throw new ControlError('node-down', 'no node is up');
      const mayChange = errorOf(first).startsWith('CLUSTERDOWN');
      if (!mayChange || !hasTime()) return first;
      await sleep(ROUND_MS);
    }
  }

  #leaderFirst(): readonly number[] {
    const { leader, nodes } = this.#nodes.status();
    const running = nodes.filter(({ state }) => state === 'up').map(({ node }) => node);
    return running.toSorted((one, other) => Number(other === leader) - Number(one === leader));
  }

  #awaitsElection(): boolean {
    const { nodes, quorum } = this.#nodes.status();
    const running = nodes.filter(({ state }) => state === 'up' || state === 'starting');
    const mayElect = !this.#isClosed && running.length >= quorum;
    return !this.#hasHadLeader && mayElect && performance.now() < (this.#electionEndMs ?? 0);
  }

  async #while(condition: () => boolean): Promise<void> {
    while (condition()) await sleep(POLL_MS);
  }
}

/** Whether a Raft has no leader, although a majority of its nodes runs. */
const isElecting = ({ leader, leaderSource, nodes, quorum }: ClusterStatus): boolean =>
  leader === null &&
  leaderSource !== 'unknown' &&
  nodes.filter(({ state }) => state === 'up').length >= quorum;

const errorOf = ({ result }: ConnectionAnswer): string =>
  result?.reply?.type === 'error' ? result.reply.value : '';
