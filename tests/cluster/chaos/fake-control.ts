/**
 * A cluster control that records its calls and keeps just enough state for a status.
 *
 * @module
 */

import type {
  ActionKind,
  ClusterAction,
  KvResult,
  Performed,
} from '../../../src/cluster/common/actions/action.ts';
import { eventOf } from '../../../src/cluster/common/events/event-text.ts';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import { type Performers, performWith } from '../../../src/cluster/common/rpc/perform.ts';
import type { ClientsStatus } from '../../../src/cluster/control/clients/client-api.ts';
import type { ClientsControl } from '../../../src/cluster/control/clients/clients-control.ts';
import type { ClusterControl } from '../../../src/cluster/control/cluster-control.ts';
import type {
  ClientFault,
  ClientFaultRequest,
  ClientPattern,
} from '../../../src/contract/calls/client-fault.ts';
import type { LinkFaults } from '../../../src/contract/link-faults.ts';
import { PERFECT_LINK } from '../../../src/contract/link-faults.ts';
import type { EventDetail } from '../../../src/contract/status/event-detail.ts';
import type {
  ClusterStatus,
  NodeState,
  NodeStatus,
  RaftStatus,
} from '../../../src/contract/status/status.ts';

export const kvResult = (fields: Partial<KvResult>): KvResult => ({
  ok: true,
  unknown: false,
  text: 'OK',
  value: null,
  index: 1,
  term: 1,
  elapsedMs: 1,
  ...fields,
});

const raftStatus = (fields: Partial<RaftStatus>): RaftStatus => ({
  role: 'follower',
  term: 1,
  vote: null,
  leader: 0,
  firstIndex: 1,
  lastIndex: 1,
  lastTerm: 1,
  commit: 1,
  applied: 1,
  snapshotIndex: 0,
  electionElapsedMs: 0,
  electionTimeoutMs: 300,
  voters: [],
  learners: [],
  joint: false,
  progress: [],
  tailTerms: [],
  votesGranted: [],
  ...fields,
});

/** Has one client, `worker-1` at node 0. */
class FakeClients implements ClientsControl {
  readonly #said: (text: string) => void;
  #faults: ClientFault[] = [];

  constructor(said: (text: string) => void) {
    this.#said = said;
  }

  async add(request: ClientFaultRequest): Promise<ClientFault> {
    this.#said(`add ${JSON.stringify(request)}`);
    const fault = { ...request, id: this.#faults.length + 1, setAtMs: 0 };
    this.#faults.push(fault);
    return fault;
  }

  async heal(fault?: number): Promise<void> {
    this.#said(`heal ${fault ?? 'all'}`);
    this.#faults = this.#faults.filter(({ id }) => fault !== undefined && id !== fault);
  }

  async disconnect(which: ClientPattern): Promise<number> {
    this.#said(`disconnect ${JSON.stringify(which)}`);
    return this.#isSelected(which) ? 1 : 0;
  }

  async status(): Promise<ClientsStatus> {
    const client = {
      node: 0,
      id: 1,
      name: 'worker-1',
      address: '127.0.0.1:4000',
      user: 'default',
      database: 0,
      connectedAtMs: 0,
      lastCommandAtMs: Date.now(),
      lastCommand: 'get',
      calls: 3,
      state: 'idle',
      faults: this.#faults.filter(({ clients }) => this.#isSelected(clients)).map(({ id }) => id),
    } as const;
    return {
      clients: [client],
      faults: this.#faults.map(fault => ({ ...fault, hits: 0, left: fault.next })),
    };
  }

  async record(): Promise<void> {}

  async calls(): Promise<readonly never[]> {
    return [];
  }

  #isSelected({ name }: ClientPattern): boolean {
    return name === undefined || name.startsWith('worker');
  }
}

export class FakeControl implements ClusterControl {
  readonly calls: string[] = [];
  readonly notes: string[] = [];
  readonly clients = new FakeClients(text => this.calls.push(text));
  readonly states: NodeState[];
  readonly hashes: string[];
  /** Log index of each node's state hash, if it is not the last applied index. */
  readonly hashedIndexes: Record<number, number> = {};
  readonly applied: number[];
  readonly rafts: Partial<RaftStatus>[];
  leader: number | null = 0;
  term = 1;
  speed = 1;
  /** State that the programs of all nodes report, under any key. */
  own: unknown = null;
  answer: (args: readonly string[], node?: number) => KvResult | Promise<KvResult> = () => kvResult({});
  #faults: LinkFaults[][];

  constructor(size = 5) {
    const each = <T>(value: T): T[] => Array.from({ length: size }, () => value);
    this.states = each<NodeState>('up');
    this.hashes = each('aa');
    this.applied = each(1);
    this.rafts = Array.from({ length: size }, () => ({}));
    this.#faults = this.states.map(() => each(PERFECT_LINK));
  }

  status(): ClusterStatus {
    return {
      atMs: 0,
      startedAtMs: 0,
      seed: 1,
      durable: false,
      electionTimeoutMs: 600,
      heartbeatMs: 50,
      nodes: this.states.map((state, node) => this.#node(state, node)),
      speed: this.speed,
      links: this.#faults.flatMap((row, from) =>
        row.map((faults, to) => ({
          from,
          to,
          faults,
          counters: { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 },
        })),
      ),
      leader: this.leader,
      term: this.term,
      commit: Math.max(...this.applied),
      quorum: Math.floor(this.states.length / 2) + 1,
      writesPerSecond: 0,
      readsPerSecond: 0,
      droppedPerSecond: 0,
      messagesPerSecond: 0,
      latencyMsP50: 0,
      latencyMsP99: 0,
      events: [],
    };
  }

  #node(state: NodeState, node: number): NodeStatus {
    const applied = this.applied[node] ?? 0;
    const role = node === this.leader ? 'leader' : 'follower';
    return {
      node,
      host: 'localhost',
      port: 7900 + node,
      state,
      raft: raftStatus({
        role,
        leader: this.leader,
        term: this.term,
        commit: applied,
        applied,
        ...this.rafts[node],
      }),
      sinceMs: 0,
      restarts: 0,
      lastError: null,
      heapBytes: 0,
      busy: 0,
      mailboxDepth: 0,
      clients: 0,
      keys: node,
      dataBytes: 0,
      stateHash: this.hashes[node] ?? '',
      hashedIndex: this.hashedIndexes[node] ?? applied,
      syncMsP50: 0,
      syncMsP99: 0,
      clockOffsetMs: 0,
      diskFault: null,
      writes: 0,
      reads: 0,
    };
  }

  matrix(): readonly (readonly number[])[] {
    return this.#faults.map(row => row.map(faults => faults.drop));
  }

  perform<Kind extends ActionKind>(action: ClusterAction<Kind>): Performed<Kind> {
    const { kind, ...rest } = action;
    const words = Object.values(rest).map(value => JSON.stringify(value));
    if (kind !== 'debug') this.calls.push([kind, ...words].join(' '));
    return performWith(action, this.#actions);
  }

  readonly #actions: Performers = {
    matrix: ({ rows }) => {
      this.#faults = this.#faults.map((row, from) =>
        row.map((faults, to) => ({ ...faults, drop: rows[from]?.[to] ?? 0 })),
      );
    },
    link: ({ from, to, faults }) => {
      this.#faults = this.#faults.map((row, i) =>
        row.map((old, j) => {
          const isSelected = (from === null || from === i) && (to === null || to === j) && i !== j;
          return isSelected ? { ...old, ...faults } : old;
        }),
      );
    },
    filter: () => undefined,
    heal: () => {
      this.#faults = this.#faults.map(row => row.map(() => PERFECT_LINK));
    },
    kill: ({ node }) => {
      this.#is(node, 'down');
      if (this.leader === node) this.leader = null;
    },
    revive: ({ node }) => this.#is(node, 'up'),
    pause: ({ node }) => this.#is(node, 'paused'),
    resume: ({ node }) => this.#is(node, 'up'),
    clock: () => undefined,
    disk: () => undefined,
    speed: ({ speed }) => {
      this.speed = speed ?? 1;
    },
    step: ({ until }) => {
      this.speed = 0;
      if (until.kind === 'term') return { kind: 'term', node: 2, term: 3 };
      const kind = until.message ?? 'RequestVoteReply';
      return { kind: 'message', message: { from: 1, to: 2, kind, fields: { term: 3, reject: true } } };
    },
    add: () => undefined,
    remove: () => undefined,
    transfer: ({ node }) => {
      this.leader = node;
    },
    request: () => 7,
    debug: ({ variable, node }) => {
      if (variable.startsWith('value:')) return this.own;
      if (variable === 'nonsense') throw new ControlError('bad-value', 'no such variable');
      return { variable, node };
    },
    kv: ({ args, node }) => this.answer(args, node ?? undefined),
  };

  #is(node: number, state: NodeState): void {
    this.states[node] = state;
  }

  note(detail: EventDetail): void {
    const { kind, text } = eventOf(null, detail);
    this.notes.push(`${kind}: ${text}`);
  }
}
