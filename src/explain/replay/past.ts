/**
 * Reconstructs the state of the cluster at one moment of a trace, event by event.
 *
 * @module
 */

import { PERFECT_LINK } from '../../contract/link-faults.js';
import { type ClientCall, withCall } from '../../contract/status/client-call.js';
import type { ClusterStatus, LinkStatus, NodeStatus, RaftStatus } from '../../contract/status/status.js';
import { type ClusterFact, callAt, type TracedEvent, type TraceKind } from './trace-events.js';

interface PastNode {
  isUp: boolean;
  isPaused: boolean;
  hasStarted: boolean;
  isRemoved: boolean;
  /** Whether the node existed before the first log entry. A node that starts later counts as a member once it has a part of the log. */
  isFounder: boolean;
  sinceMs: number;
  restarts: number;
  role: 'leader' | 'candidate' | 'follower';
  term: number;
  vote: number | null;
  /** Terms by index. Entries before `first` are unknown. */
  terms: number[];
  first: number;
  last: number;
  commit: number;
  applied: number;
  snapshot: number;
  stateHash: string;
  /** Whether the node has reported its Raft state. raftkv nodes always do. */
  reportsRaft: boolean;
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
    role: 'follower',
    term: 0,
    vote: null,
    terms: [],
    first: 1,
    last: 0,
    commit: 0,
    applied: 0,
    snapshot: 0,
    stateHash: '',
    reportsRaft: false,
    lines: [],
  };
}

export class Past {
  readonly #nodes: readonly PastNode[];
  #links: readonly LinkStatus[];
  #calls: readonly ClientCall[] = [];
  #speed = 1;
  /** External program that every node runs; empty: raftkv nodes. */
  #program = '';

  constructor(nodes: number | Past) {
    if (typeof nodes === 'number') {
      this.#nodes = Array.from({ length: nodes }, newNode);
      this.#links = Array.from({ length: nodes * nodes }, (_, at) => ({
        from: Math.floor(at / nodes),
        to: at % nodes,
        faults: PERFECT_LINK,
        counters: NO_COUNTERS,
      }));
    } else {
      this.#nodes = nodes.#nodes.map(node => ({ ...node, terms: [...node.terms] }));
      this.#links = nodes.#links;
      this.#program = nodes.#program;
      this.#speed = nodes.#speed;
      this.#calls = nodes.#calls;
    }
  }

  apply(event: TracedEvent): void {
    if (event.cluster !== null) this.#applyToCluster(event.cluster, event.atMs);
    const node = this.#nodes[event.node];
    if (node === undefined) return;
    node.reportsRaft ||= CONSENSUS.has(event.kind);
    switch (event.kind) {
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
      case 'links':
      case 'command':
      case 'call':
      case 'caption':
      case 'speed':
      case 'verdict':
        break;
      case 'told':
        node.isRemoved ||= event.cluster?.kind === 'told' && REMOVALS.includes(event.cluster.detail?.code);
        break;
      case 'crash':
        Object.assign(node, { isUp: false, isPaused: false, sinceMs: event.atMs, role: 'follower' });
        break;
      case 'term':
        Object.assign(node, { term: event.term, vote: null, role: 'follower' });
        break;
      case 'vote':
        node.vote = event.vote;
        node.term = event.term;
        if (event.vote === event.node && node.role === 'follower') node.role = 'candidate';
        break;
      case 'leader':
        Object.assign(node, { role: 'leader', term: event.term });
        break;
      case 'step-down':
        node.role = 'follower';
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
    const nodes = this.#nodes.map((node, at) => this.#nodeStatus(node, at, leader));
    const quorum = Math.floor(this.#voters.length / 2) + 1;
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
      term: Math.max(0, ...this.#nodes.map(({ term }) => term)),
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
    grown.#calls = this.#calls;
    grown.#speed = this.#speed;
    grown.#program = this.#program;
    return grown;
  }

  #faultsOf({ from, to }: LinkStatus): LinkStatus['faults'] {
    return this.#links.find(link => link.from === from && link.to === to)?.faults ?? PERFECT_LINK;
  }

  get #voters(): readonly number[] {
    return this.#nodes.flatMap(({ hasStarted, isRemoved, isFounder, last }, index) =>
      hasStarted && !isRemoved && (isFounder || last > 0) ? [index] : [],
    );
  }

  #leader(): number | null {
    let found: number | null = null;
    this.#nodes.forEach((node, at) => {
      const best = found === null ? -1 : (this.#nodes[found]?.term ?? -1);
      if (node.isUp && !node.isPaused && node.role === 'leader' && node.term > best) found = at;
    });
    return found;
  }

  /** A node that has not started by the first commit joins later, and is no member until then. */
  #stateOf({ isPaused, isUp, hasStarted, isRemoved }: PastNode): NodeStatus['state'] {
    if (isRemoved) return 'removed';
    if (isPaused) return 'paused';
    if (hasStarted) return isUp ? 'up' : 'down';
    return this.#nodes.every(({ commit }) => commit === 0) ? 'starting' : 'removed';
  }

  #nodeStatus(node: PastNode, at: number, leader: number | null): NodeStatus {
    return {
      node: at,
      host: '',
      port: 0,
      state: this.#stateOf(node),
      raft: node.hasStarted && node.reportsRaft ? this.#raft(node, at, leader) : null,
      sinceMs: node.sinceMs,
      restarts: node.restarts,
      lastError: null,
      heapBytes: 0,
      busy: 0,
      mailboxDepth: 0,
      clients: 0,
      keys: 0,
      dataBytes: 0,
      stateHash: node.stateHash,
      hashedIndex: node.applied,
      syncMsP50: 0,
      syncMsP99: 0,
      clockOffsetMs: 0,
      diskFault: null,
      writes: 0,
      reads: 0,
      ...(this.#program === '' ? {} : { lines: node.lines }),
    };
  }

  #raft(node: PastNode, at: number, leader: number | null): RaftStatus {
    const from = Math.max(node.first, node.last - TAIL_ENTRIES + 1);
    const length = Math.max(0, node.last - from + 1);
    const tailTerms = Array.from({ length }, (_, offset) => node.terms[from + offset] ?? 0);
    const voters = this.#voters;
    const granted = voters.filter(index => {
      const other = this.#nodes[index];
      return other?.term === node.term && other.vote === at;
    });
    const leads = leader !== null && this.#nodes[leader]?.term === node.term ? leader : null;
    return {
      role: node.role,
      term: node.term,
      vote: node.vote,
      leader: node.role === 'leader' ? at : leads,
      firstIndex: node.first,
      lastIndex: node.last,
      lastTerm: node.terms[node.last] ?? 0,
      commit: node.commit,
      applied: node.applied,
      snapshotIndex: node.snapshot,
      electionElapsedMs: 0,
      electionTimeoutMs: 0,
      voters,
      learners: [],
      joint: false,
      progress: [],
      tailTerms,
      votesGranted: node.role === 'candidate' ? granted : [],
    };
  }
}

function start(node: PastNode, { atMs, term, index, vote, snapshot }: TracedEvent): void {
  // Known commits stay valid, as far as the log contains them after the restart.
  const commit = Math.max(snapshot, Math.min(node.commit, index));
  const known = { term, vote, last: index, snapshot, commit, applied: snapshot };
  const restarts = node.restarts + (node.hasStarted ? 1 : 0);
  Object.assign(node, {
    isUp: true,
    isPaused: false,
    hasStarted: true,
    isRemoved: false,
    sinceMs: atMs,
    restarts,
    role: 'follower',
    ...known,
  });
  node.terms.length = Math.min(node.terms.length, index + 1);
}

/** Replaces the log with the snapshot, unless the log already contains its last entry. */
function install(node: PastNode, { index, term }: TracedEvent): void {
  if (node.terms[index] !== term || node.last < index) {
    node.terms = [];
    node.terms[index] = term;
    node.first = index;
    node.last = index;
  }
  node.snapshot = index;
  node.commit = Math.max(node.commit, index);
  node.applied = Math.max(node.applied, index);
}
