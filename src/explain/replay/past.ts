/**
 * Reconstructs the state of the cluster at one moment of a trace, event by event. Roles, terms and votes come from the history of the
 * nodes' reports.
 *
 * @module
 */

import { History, type Standing } from '../../cluster/common/history/history.ts';
import type { Fact } from '../../cluster/common/reasons/fact.ts';
import { PERFECT_LINK } from '../../contract/link-faults.ts';
import { type ClientCall, withCall } from '../../contract/status/client-call.ts';
import { NO_FIGURES } from '../../contract/status/no-figures.ts';
import type { ClusterStatus, LinkStatus, NodeStatus, RaftStatus } from '../../contract/status/status.ts';
import type { RaftReport } from '../../store/node/trace/reporter.ts';
import { reportsOfOld } from './old-reports.ts';
import { type ClusterFact, callAt, type TracedEvent, type TraceKind } from './trace-events.ts';

interface PastNode {
  isUp: boolean;
  isPaused: boolean;
  hasStarted: boolean;
  isRemoved: boolean;
  /** Whether the node existed before the first log entry. Only a trace in which no node reports the members needs this. */
  isFounder: boolean;
  sinceMs: number;
  restarts: number;
  /** The newest vote of the node. */
  vote: { readonly term: number; readonly candidate: number } | null;
  /** Terms by index. The trace lacks those of the entries that the node had before it began. */
  terms: number[];
  last: number;
  commit: number;
  applied: number;
  snapshot: number;
  stateHash: string;
  /** Whether the node has reported its Raft state. raftkv nodes always do. */
  reportsRaft: boolean;
  /** Whether the node writes reports. Up to 0.14.0, no node did. */
  hasReports: boolean;
  /** Set from the report `started` until the event `start`, which follows it. */
  isAnnounced: boolean;
  /** For an external program: the last lines of its standard error. */
  lines: readonly string[];
}

const TAIL_ENTRIES = 200;
const KEPT_LINES = 20;
const CONSENSUS: ReadonlySet<TraceKind> = new Set(['term', 'vote', 'leader', 'append', 'commit']);
const REMOVALS: readonly unknown[] = ['removed', 'left'];
const NO_COUNTERS = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 };

function newNode(): PastNode {
  return {
    isUp: false,
    isPaused: false,
    hasStarted: false,
    isRemoved: false,
    isFounder: false,
    sinceMs: 0,
    restarts: 0,
    vote: null,
    terms: [],
    last: 0,
    commit: 0,
    applied: 0,
    snapshot: 0,
    stateHash: '',
    reportsRaft: false,
    hasReports: false,
    isAnnounced: false,
    lines: [],
  };
}

export class Past {
  readonly #nodes: readonly PastNode[];
  #history: History;
  #links: readonly LinkStatus[];
  #calls: readonly ClientCall[] = [];
  #speed = 1;
  /** External program that every node runs; empty: raftkv nodes. */
  #program = '';

  constructor(nodes: number | Past) {
    if (typeof nodes === 'number') {
      this.#nodes = Array.from({ length: nodes }, newNode);
      this.#history = new History();
      this.#links = Array.from({ length: nodes * nodes }, (_, at) => ({
        from: Math.floor(at / nodes),
        to: at % nodes,
        faults: PERFECT_LINK,
        counters: NO_COUNTERS,
      }));
    } else {
      this.#nodes = nodes.#nodes.map(node => ({ ...node, terms: [...node.terms] }));
      this.#history = new History(nodes.#history);
      this.#links = nodes.#links;
      this.#program = nodes.#program;
      this.#speed = nodes.#speed;
      this.#calls = nodes.#calls;
    }
  }

  get isProgram(): boolean {
    return this.#program !== '';
  }

  reports(node: number): boolean {
    return this.#nodes[node]?.hasReports === true;
  }

  lastIndexOf(node: number): number {
    return this.#nodes[node]?.last ?? 0;
  }

  /** Returns what the next event would tell, without applying it. */
  factsOf(event: TracedEvent): readonly Fact[] {
    const reports = this.#reportsOf(event);
    if (reports.length === 0) return [];
    const history = new History(this.#history);
    return reports.flatMap(report => history.take(event.node, report));
  }

  #reportsOf(event: TracedEvent): readonly RaftReport[] {
    if (event.report !== undefined) return [event.report];
    if (event.kind === 'start' && this.#nodes[event.node]?.isAnnounced !== true)
      return [{ kind: 'started', term: event.term, compacted: event.snapshot }];
    const standing = this.#history.standings.get(event.node);
    return this.reports(event.node) || event.node < 0 ? [] : reportsOfOld(event, standing);
  }

  apply(event: TracedEvent): void {
    if (event.cluster !== null) this.#applyToCluster(event.cluster, event.atMs);
    const node = this.#nodes[event.node];
    if (node === undefined) return;
    node.reportsRaft ||= CONSENSUS.has(event.kind);
    for (const report of this.#reportsOf(event)) {
      this.#history.take(event.node, report);
      applyReport(node, event.node, report);
    }
    switch (event.kind) {
      case 'report':
        Object.assign(node, { hasReports: true, reportsRaft: true });
        node.isAnnounced ||= event.report?.kind === 'started';
        break;
      case 'start':
        node.isFounder ||= this.#nodes.every(({ last }) => last === 0);
        start(node, event);
        this.#program = event.text;
        node.reportsRaft = event.text === '';
        break;
      case 'log':
        node.lines = [...node.lines, event.text].slice(-KEPT_LINES);
        break;
      case 'pause':
      case 'resume':
        Object.assign(node, { isPaused: event.kind === 'pause', sinceMs: event.atMs });
        break;
      case 'message':
      case 'deliver':
      case 'lost':
      case 'links':
      case 'command':
      case 'call':
      case 'caption':
      case 'speed':
      case 'verdict':
      case 'term':
      case 'vote':
      case 'leader':
      case 'step-down':
        break;
      case 'told':
        node.isRemoved ||= event.cluster?.kind === 'told' && REMOVALS.includes(event.cluster.detail?.code);
        break;
      case 'crash':
        Object.assign(node, { isUp: false, isPaused: false, sinceMs: event.atMs });
        this.#history.end(event.node);
        break;
      case 'append':
        node.terms[event.index] = event.term;
        node.last = event.index;
        break;
      case 'truncate':
        node.last = event.index - 1;
        node.terms.length = Math.max(0, Math.min(node.terms.length, event.index));
        break;
      case 'commit':
        node.commit = Math.max(node.commit, event.index);
        break;
      case 'apply':
        node.applied = event.index;
        node.commit = Math.max(node.commit, event.index);
        break;
      case 'snapshot':
        node.snapshot = event.index;
        break;
      case 'install':
        install(node, event);
        break;
      case 'state':
        node.stateHash = event.state;
        break;
    }
  }

  #applyToCluster(fact: ClusterFact, atMs: number): void {
    if (fact.kind === 'call') {
      const sent = fact.call.reply === null ? undefined : this.#calls.find(({ id }) => id === fact.call.id);
      this.#calls = withCall(this.#calls, callAt(fact.call, atMs, sent?.sentAtMs));
    }
    if (fact.kind === 'speed') this.#speed = fact.speed;
    if (fact.kind !== 'links') return;
    if (fact.begins) {
      for (const node of this.#nodes) Object.assign(node, newNode());
      this.#history = new History();
      this.#calls = [];
      this.#speed = 1;
      this.#program = '';
    }
    const size = this.#nodes.length;
    const faulty = new Map(fact.links.map(({ from, to, faults }) => [from * size + to, faults]));
    this.#links = this.#links.map((link, at) => ({
      ...link,
      faults: { ...PERFECT_LINK, ...faulty.get(at) },
    }));
  }

  status(atMs: number): ClusterStatus {
    const leader = this.#leader();
    const nodes = this.#nodes.map((node, at) => this.#nodeStatus(node, at));
    const quorum = Math.floor(this.voters.length / 2) + 1;
    const byCommit = this.#nodes.map(({ commit }) => commit);
    return {
      atMs,
      startedAtMs: 0,
      seed: 0,
      durable: true,
      speed: this.#speed,
      ...(this.#program === '' ? {} : { program: this.#program }),
      electionTimeoutMs: 0,
      heartbeatMs: 0,
      nodes,
      links: this.#links,
      leader,
      term: Math.max(0, ...[...this.#history.standings.values()].map(({ term }) => term)),
      commit: Math.max(0, ...byCommit),
      quorum,
      writesPerSecond: 0,
      readsPerSecond: 0,
      droppedPerSecond: 0,
      messagesPerSecond: 0,
      latencyMsP50: 0,
      latencyMsP99: 0,
      events: [],
      ...(this.#calls.length === 0 ? {} : { calls: this.#calls }),
    };
  }

  /** Returns a copy with room for this number of nodes, because nodes may join later. */
  grown(nodes: number): Past {
    const grown = new Past(nodes);
    this.#nodes.forEach((node, at) => {
      Object.assign(grown.#nodes[at] ?? {}, node);
    });
    grown.#links = grown.#links.map(link => ({ ...link, faults: this.#faultsOf(link) }));
    grown.#history = this.#history;
    grown.#calls = this.#calls;
    grown.#speed = this.#speed;
    grown.#program = this.#program;
    return grown;
  }

  #faultsOf({ from, to }: LinkStatus): LinkStatus['faults'] {
    return this.#links.find(link => link.from === from && link.to === to)?.faults ?? PERFECT_LINK;
  }

  get voters(): readonly number[] {
    const { members } = this.#history;
    if (members !== null) return members.voters;
    return this.#nodes.flatMap(({ hasStarted, isRemoved, isFounder, last }, index) =>
      hasStarted && !isRemoved && (isFounder || last > 0) ? [index] : [],
    );
  }

  #leader(): number | null {
    const leaders = [...this.#history.standings].filter(
      ([node, { role }]) => role === 'leader' && this.#nodes[node]?.isPaused === false,
    );
    return leaders.sort(([, one], [, other]) => other.term - one.term)[0]?.[0] ?? null;
  }

  /** A node that has not started by the first commit joins later, and is no member until then. */
  #stateOf({ isPaused, isUp, hasStarted, isRemoved }: PastNode): NodeStatus['state'] {
    if (isRemoved) return 'removed';
    if (isPaused) return 'paused';
    if (hasStarted) return isUp ? 'up' : 'down';
    return this.#nodes.every(({ commit }) => commit === 0) ? 'starting' : 'removed';
  }

  #nodeStatus(node: PastNode, at: number): NodeStatus {
    const standing = node.reportsRaft ? this.#history.standings.get(at) : undefined;
    return {
      node: at,
      host: '',
      port: 0,
      state: this.#stateOf(node),
      raft: standing === undefined ? null : this.#raft(node, standing),
      ...(standing !== undefined && !node.hasReports && standing.role !== 'leader' && { lacksRole: true }),
      sinceMs: node.sinceMs,
      restarts: node.restarts,
      lastError: null,
      ...NO_FIGURES,
      stateHash: node.stateHash,
      hashedIndex: node.applied,
      clockOffsetMs: 0,
      diskFault: null,
      ...(this.#program === '' ? {} : { lines: node.lines }),
    };
  }

  #raft(node: PastNode, { role, term, leader, votes, compacted }: Standing): RaftStatus {
    // An older trace does not say which of the entries in a snapshot the log has kept.
    const first = Math.max(compacted, node.hasReports ? 0 : node.snapshot) + 1;
    const last = Math.max(node.last, first - 1);
    let from = last + 1;
    while (from > Math.max(first, last - TAIL_ENTRIES + 1) && node.terms[from - 1] !== undefined) from--;
    return {
      role,
      term,
      vote: node.vote?.term === term ? node.vote.candidate : null,
      leader,
      firstIndex: first,
      lastIndex: last,
      lastTerm: node.terms[last] ?? 0,
      commit: node.commit,
      applied: node.applied,
      snapshotIndex: node.snapshot,
      electionElapsedMs: 0,
      electionTimeoutMs: 0,
      voters: this.voters,
      learners: this.#history.members?.learners ?? [],
      joint: false,
      progress: [],
      tailTerms: node.terms.slice(from, last + 1),
      votesGranted: votes,
    };
  }
}

function applyReport(node: PastNode, at: number, report: RaftReport): void {
  if (report.kind === 'granted' && !report.isPreVote) node.vote = report;
  if (report.kind === 'became' && (report.role === 'candidate' || report.role === 'leader'))
    node.vote = { term: report.term, candidate: at };
  if (report.kind === 'deleted' && report.isBySnapshot !== true) node.last = report.first.index - 1;
  if (report.kind === 'snapshot-accepted') Object.assign(node, { last: report.index, commit: report.index });
}

function start(node: PastNode, { atMs, term, index, vote, snapshot }: TracedEvent): void {
  // Known commits stay valid, as far as the log contains them after the restart.
  const commit = Math.max(snapshot, Math.min(node.commit, index));
  const known = {
    vote: vote === null ? null : { term, candidate: vote },
    last: index,
    snapshot,
    commit,
    applied: snapshot,
  };
  const restarts = node.restarts + (node.hasStarted ? 1 : 0);
  Object.assign(node, {
    isUp: true,
    isPaused: false,
    hasStarted: true,
    isRemoved: false,
    sinceMs: atMs,
    restarts,
    hasReports: node.isAnnounced,
    isAnnounced: false,
    ...known,
  });
  node.terms.length = Math.min(node.terms.length, index + 1);
}

/** Replaces the log with the snapshot, unless the log already contains its last entry. */
function install(node: PastNode, { index, term }: TracedEvent): void {
  if (node.terms[index] !== term || node.last < index) {
    node.terms = [];
    node.terms[index] = term;
    node.last = index;
  }
  node.snapshot = index;
  node.commit = Math.max(node.commit, index);
  node.applied = Math.max(node.applied, index);
}
