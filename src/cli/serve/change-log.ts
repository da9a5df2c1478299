/**
 * Writes a line to the log of a server for each change of leader, each node that goes down or comes back, and each change of membership
 * or of the speed of time.
 *
 * The lines come from comparing one status with the next. Events would repeat: every node reports each change of membership, and reports it
 * again when it replays its log.
 *
 * @module
 */

import { missingMajorityText } from '../../cluster/control/status/majority-text.ts';
import { isRefused } from '../../cluster/control/status/votes.ts';
import type { EventCode } from '../../contract/status/event-detail.ts';
import type { ClusterStatus, NodeState, NodeStatus } from '../../contract/status/status.ts';

/** A planned change of leader takes less time, and gets only the line about the new leader. */
const NO_LEADER_AFTER_MS = 1_000;

/** Events that end a run of a node. */
const ENDS: ReadonlySet<EventCode | undefined> = new Set(['killed', 'stopped', 'crashed', 'faulty']);

/** `starting` is left out, because a start ends in another state. */
const STATES: Readonly<Record<NodeState, string | null>> = {
  starting: null,
  up: 'is up',
  paused: 'is paused',
  down: 'is down',
  faulty: 'is down',
  removed: 'is removed',
};

/** A number is a node. */
type Subject = number | 'leader' | 'majority' | 'members' | 'hosts' | 'speed';

function speedLine({ speed = 1 }: ClusterStatus): string {
  if (speed === 1) return 'time runs at its normal speed';
  return speed === 0
    ? 'time stands still, so clients get no replies: `raftkv chaos speed 1` lets it go on'
    : `time runs at ${speed} of its normal speed`;
}

export class ChangeLog {
  readonly #log: (line: string) => void;
  readonly #host: string | undefined;
  /** The last statement about each subject: a node, the leader, the members, the hosts or the speed. */
  readonly #said = new Map<Subject, string>();
  readonly #isStarted: boolean = false;
  #atMs: number;
  /** Index up to which the lines cover the changes of membership. */
  #applied: number;
  #noLeader: NodeJS.Timeout | null = null;

  /** @param first the status at the start, which gets no lines @param host name of this host, if there are several */
  constructor(first: ClusterStatus, host: string | undefined, log: (line: string) => void) {
    this.#log = () => {};
    this.#host = host;
    this.#atMs = first.atMs;
    this.#applied = first.commit;
    this.look(first);
    this.#log = log;
    this.#isStarted = true;
  }

  look(status: ClusterStatus): void {
    // A status from before the first one may still be on its way.
    if (status.atMs < this.#atMs && this.#atMs - status.atMs < NO_LEADER_AFTER_MS) return;
    this.#atMs = Number.NEGATIVE_INFINITY;
    if (status.hosts !== undefined)
      this.#say('hosts', `hosts: ${status.hosts.map(({ name }) => name).join(' ')}`);
    this.#say('speed', speedLine(status));
    for (const node of status.nodes) this.#lookAtNode(node, status);
    // Tested programs need not have a leader.
    if (status.program === undefined) this.#lookAtLeader(status);
  }

  close(): void {
    clearTimeout(this.#noLeader ?? undefined);
    this.#noLeader = null;
  }

  #lookAtNode({ node, state, host, lastError }: NodeStatus, { events }: ClusterStatus): void {
    const text = STATES[state];
    // Another host reports a new node as down until the node has started there.
    const isJoining = text === STATES.down && lastError === null && this.#isStarted && !this.#said.has(node);
    if (text === null || isJoining || !this.#isNews(node, text)) return;
    if (text !== STATES.down) {
      this.#log(`node ${node}: ${text}`);
      return;
    }
    const isHere = this.#host === undefined || host === this.#host;
    const last = events.findLast(
      ({ node: other, detail }) => other === node && (ENDS.has(detail?.code) || detail?.code === 'started'),
    );
    const end = ENDS.has(last?.detail?.code) ? last : undefined;
    // In this process, a crash has its line as a notice, and a node is stopped only to be removed.
    if (isHere && end !== undefined && end.detail?.code !== 'killed') return;
    const why = end?.text ?? lastError;
    this.#log(`node ${node}: ${text}${why === null ? '' : `: ${why}`}`);
  }

  #lookAtLeader(status: ClusterStatus): void {
    const { leader, nodes } = status;
    // The lines about nodes and hosts give all other reasons.
    const reason = nodes.some(isRefused) ? missingMajorityText(status) : null;
    if (reason === null) this.#said.delete('majority');
    else this.#say('majority', reason);
    const raft = nodes.find(({ node }) => node === leader)?.raft;
    if (raft == null) {
      this.#noLeader ??= setTimeout(
        () => this.#say('leader', 'no node leads a majority'),
        NO_LEADER_AFTER_MS,
      ).unref();
      return;
    }
    this.close();
    this.#say('leader', `node ${leader}: leads in term ${raft.term}`);
    // After a restart, a new leader first passes through the older memberships in its log.
    if (raft.joint || raft.applied < this.#applied) return;
    this.#applied = raft.applied;
    const learners = raft.learners.length === 0 ? '' : `, learners ${raft.learners.join(' ')}`;
    const line = `members: voters ${raft.voters.join(' ')}${learners}`;
    if (this.#said.has('members')) this.#say('members', line);
    else this.#said.set('members', line);
  }

  #say(subject: Subject, line: string): void {
    if (this.#isNews(subject, line)) this.#log(line);
  }

  #isNews(subject: Subject, text: string): boolean {
    const isNews = this.#said.get(subject) !== text;
    this.#said.set(subject, text);
    return isNews;
  }
}
