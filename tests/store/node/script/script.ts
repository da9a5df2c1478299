/**
 * Runs a script around real drivers. The script gives messages, ticks, requests and disk events, and checks messages, replies and stored bytes.
 *
 * After each input, the nodes run until none has work. Messages and syncs take no time unless the script holds them, and time passes only in
 * `advance` and `until`. Nothing is random; `../cluster.ts` has random faults.
 *
 * @module
 */
import { nodeIndex, nodeOf, raftIdOf } from '../../../../src/store/node/peer-id.ts';
import type { Frame } from '../../../../src/store/node/wire/frame.ts';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.ts';
import type { RaftId } from '../../../../src/store/raft/types/ids.ts';
import { ELECTION_TICKS, HEARTBEAT_TICKS, TICK_MS } from '../cluster.ts';
import { frameOf, type MessageType, messagesIn } from './messages.ts';
import { type NodeOptions, ScriptNode } from './script-node.ts';

export const HEARTBEAT_MS = HEARTBEAT_TICKS * TICK_MS;
export const ELECTION_MS = ELECTION_TICKS * TICK_MS;
/** Default timeout of writes, reads and membership changes. */
export const TIMEOUT_MS = 6 * ELECTION_MS;

/** More rounds of turns without time mean that a node spins. */
const MAX_ROUNDS = 20_000;

export interface ScriptOptions extends NodeOptions {
  /** Number of founders, at most 5. Default 3. Each other node starts when the script first names it. */
  readonly voters?: number;
}

/** Selects the messages that match all given fields. */
interface Filter {
  readonly from?: ScriptNode;
  readonly to?: ScriptNode;
  readonly type?: MessageType;
  readonly where?: (message: NodeMessage) => boolean;
}

interface LinkFault {
  /** Ends the fault. Messages that it holds arrive now. */
  end(): void;
}

interface Rule extends LinkFault {
  readonly filter: Filter;
  readonly take: (message: NodeMessage) => void;
}

const matches = ({ from, to, type, where }: Filter, message: NodeMessage): boolean =>
  (from === undefined || from.node === nodeOf(message.from)) &&
  (to === undefined || to.node === nodeOf(message.to)) &&
  (type === undefined || type === message.type) &&
  (where?.(message) ?? true);

export class Script {
  readonly script = this;
  readonly options: NodeOptions;
  readonly founders: readonly RaftId[];
  nowMs = 1_000_000_000;
  readonly #nodes = new Map<number, ScriptNode>();
  readonly #rules = new Set<Rule>();
  #inFlight: { readonly frame: Frame; readonly dueMs: number }[] = [];
  #isSettlingDeferred = false;

  constructor({ voters = 3, ...options }: ScriptOptions = {}) {
    this.options = options;
    this.founders = Array.from({ length: voters }, (_, node) => raftIdOf(nodeIndex(node)));
    for (let node = 0; node < voters; node++) this.#node(node);
  }

  get a(): ScriptNode {
    return this.#node(0);
  }

  get b(): ScriptNode {
    return this.#node(1);
  }

  get c(): ScriptNode {
    return this.#node(2);
  }

  get d(): ScriptNode {
    return this.#node(3);
  }

  get e(): ScriptNode {
    return this.#node(4);
  }

  get nodes(): readonly ScriptNode[] {
    return [...this.#nodes.values()];
  }

  /** Lets the node win an election now, even if the voters still have a leader. */
  elect(node: ScriptNode): void {
    const { leader } = node.driver;
    if (leader > 0) node.receive({ id: leader }, { type: 'TimeoutNow' });
    else node.control({ kind: 'campaign' });
    if (node.driver.role !== 'leader') throw new Error(`node ${node.node} has not won the election`);
  }

  /** Forgets the messages and events so far. */
  forget(): void {
    for (const node of this.nodes) node.forget();
  }

  // ── time ──

  advance(ms: number): void {
    for (let passed = 0; passed < ms; passed++) {
      this.nowMs += 1;
      this.together(() => {
        if (this.nowMs % TICK_MS !== 0) return;
        for (const node of this.nodes) if (!node.isPaused) node.tick();
      });
    }
  }

  /** Lets time pass until the condition holds. @returns the time that has passed */
  until(condition: () => boolean, withinMs = 15_000): number {
    const startMs = this.nowMs;
    while (!condition()) {
      if (this.nowMs - startMs >= withinMs) throw new Error(`not within ${withinMs} ms: ${condition}`);
      this.advance(1);
    }
    return this.nowMs - startMs;
  }

  /** Lets time pass until the request has ended, and returns it. */
  ended<Request extends { readonly state: string }>(request: Request, withinMs?: number): Request {
    this.until(() => request.state !== 'waiting', withinMs);
    return request;
  }

  /** Gives several inputs before any node has a turn. */
  together<Result>(inputs: () => Result): Result {
    this.#isSettlingDeferred = true;
    const result = inputs();
    this.#isSettlingDeferred = false;
    this.settle();
    return result;
  }

  /** Delivers messages and gives turns until no node has work. */
  settle(): void {
    if (this.#isSettlingDeferred) return;
    this.#isSettlingDeferred = true;
    for (let round = 0; this.#round(); round++) {
      if (round > MAX_ROUNDS) throw new Error('the nodes never become idle');
    }
    this.#isSettlingDeferred = false;
  }

  // ── network: the oldest fault that matches takes a message ──

  drop(filter: Filter = {}): LinkFault {
    return this.#addRule(filter, () => {});
  }

  hold(filter: Filter = {}): LinkFault {
    const held: NodeMessage[] = [];
    return this.#addRule(filter, message => held.push(message), held);
  }

  delay(ms: number | (() => number), filter: Filter = {}): LinkFault {
    return this.#addRule(filter, message => this.#send(frameOf(message), typeof ms === 'number' ? ms : ms()));
  }

  isolate({ node }: ScriptNode): LinkFault {
    return this.drop({ where: ({ from, to }) => nodeOf(from) === node || nodeOf(to) === node });
  }

  /** Ends all faults of the network. */
  heal(): void {
    this.together(() => {
      for (const rule of this.#rules) rule.end();
    });
  }

  transmit(frame: Frame): void {
    if (this.#rules.size === 0) {
      this.#send(frame);
      return;
    }
    for (const message of messagesIn(frame)) {
      const rule = [...this.#rules].find(({ filter }) => matches(filter, message));
      if (rule === undefined) this.#send(frameOf(message));
      else rule.take(message);
    }
  }

  #addRule(filter: Filter, take: Rule['take'], held: NodeMessage[] = []): Rule {
    const end = (): void => {
      this.#rules.delete(rule);
      for (const message of held.splice(0)) this.#send(frameOf(message));
      this.settle();
    };
    const rule = { filter, take, end };
    this.#rules.add(rule);
    return rule;
  }

  #send(frame: Frame, delayMs = 0): void {
    this.#inFlight.push({ frame, dueMs: this.nowMs + delayMs });
  }

  /** @returns whether a node has had a turn */
  #round(): boolean {
    const arriving = this.#inFlight.filter(({ dueMs }) => dueMs <= this.nowMs);
    this.#inFlight = this.#inFlight.filter(({ dueMs }) => dueMs > this.nowMs);
    for (const { frame } of arriving) this.#nodes.get(frame.to)?.receiveFrame(frame);
    const due = this.nodes.filter(node => node.isTurnDue);
    for (const node of due) node.turn();
    return due.length > 0;
  }

  #node(index: number): ScriptNode {
    const node = this.#nodes.get(index) ?? new ScriptNode(nodeIndex(index), this);
    this.#nodes.set(index, node);
    return node;
  }
}

/** Returns an idle cluster that `a` leads. */
export function withLeader(options: ScriptOptions = {}): Script {
  const script = new Script(options);
  script.until(() => script.a.driver.role === 'leader');
  script.advance(2 * HEARTBEAT_MS);
  script.forget();
  return script;
}
