/**
 * The nodes of one scene and the network between them. Unlike the router, this network asks a function about each single message, and keeps
 * every message so that a scene can deliver it later or again.
 *
 * @module
 */
import { faultText } from '../checkers/check-result.ts';
import { RaftRules } from '../checkers/raft-rules.ts';
import { createServices } from '../nodes/services.ts';
import { OwnNodeError } from '../own-node-error.ts';
import { idOf, type Message, type Service } from '../protocol/message.ts';
import { isRpcBody, readMessage } from '../protocol/read-message.ts';
import { type ReportedState, readReportedState } from '../state/reported-state.ts';
import { flatFieldsOf, termOf } from '../traffic/fields.ts';
import { LeaderReader } from '../traffic/leader-reader.ts';
import { kindOf, type Moment, type PeerMessage } from '../traffic/traffic.ts';
import type { Harm, NodeEvent, SceneRecording, StoryLine, TimedLine } from './diagnosis/scene-recording.ts';
import type { SceneLevel } from './levels.ts';
import type { Evidence, NodeHost, OpenHost } from './node-host.ts';
import { type KvRequest, type SceneCall, SceneClients } from './scene-clients.ts';
import { SceneEnd } from './scene-end.ts';
import { StateChecks } from './state-checks.ts';
import { LAB_WORDING, STORE_WORDING, type Wording } from './wording.ts';

export interface SceneClusterOptions {
  readonly openHost: OpenHost;
  readonly nodes: number;
  readonly level: SceneLevel;
  readonly seed: number;
  readonly startTimeoutMs: number;
  readonly signal: AbortSignal;
  readonly hasSmallValues?: boolean;
}

export const INTERRUPTED = 'the test was interrupted';

/** If the nodes send more, the scene ends as not reached. */
const MAX_TRAFFIC_BYTES = 128 * 1024 * 1024;
/** Older lines are dropped. */
const MAX_LOG_LINES = 5_000;

export class SceneCluster {
  readonly nodes: readonly string[];
  readonly host: NodeHost;
  /** All messages between nodes, oldest first, including those that were not delivered. */
  readonly traffic: PeerMessage[] = [];
  readonly leaders: LeaderReader;
  readonly story: StoryLine[] = [];
  /** Standard error of all nodes. */
  readonly log: TimedLine[] = [];
  /** Decides whether a message is delivered when it is sent. */
  admits: (message: PeerMessage) => boolean = () => true;
  /** The first line on standard output that was no message. */
  firstProtocolError: string | null = null;
  readonly #options: SceneClusterOptions;
  readonly #services: readonly Service[];
  readonly #clients = new SceneClients(() => this.now());
  readonly #events: NodeEvent[] = [];
  readonly #ready = new Set<string>();
  readonly #paused = new Set<string>();
  readonly #states = new Map<string, ReportedState>();
  readonly #rules = new RaftRules();
  readonly checks = new StateChecks();
  #end: SceneEnd | null = null;
  #harm: Harm | null = null;
  /** An impossible logged state does not end the scene, because the later traffic may show its cause. */
  #loggedHarm: Harm | null = null;
  /** Why a node ended before it replied to `init`. */
  #startFailure: string | null = null;
  #usesServices = false;
  #trafficBytes = 0;
  #lastId = 0;
  #lastOrder = 0;

  constructor(options: SceneClusterOptions) {
    const { level, seed } = options;
    this.#options = options;
    this.#services = createServices(seed);
    this.nodes = Array.from({ length: options.nodes }, (_, node) => idOf(node));
    this.leaders = new LeaderReader(options.nodes);
    this.host = options.openHost({
      ...{ nodes: this.nodes, level, seed },
      listener: {
        onOutput: (node, line) => this.#route(node, line),
        onLog: (node, line) => this.#logged(node, line),
        onExit: (node, text) => this.#exited(node, text),
        onGiveUp: reason => {
          this.#end ??= new SceneEnd('not-reached', reason);
        },
        onEvidence: evidence => this.#observe(evidence),
      },
    });
  }

  /** Returns the moment of a new event. */
  now(): Moment {
    return { order: ++this.#lastOrder, atMs: this.host.nowMs() };
  }

  get words(): Wording {
    return this.host.isLab ? LAB_WORDING : STORE_WORDING;
  }

  get hasSmallValues(): boolean {
    return this.#options.hasSmallValues === true;
  }

  get trafficBytes(): number {
    return this.#trafficBytes;
  }

  /** Returns what the cluster itself has observed. */
  observations(): Omit<SceneRecording, 'protocol' | 'termField' | 'faultsFrom'> {
    return {
      ...{ nodes: this.nodes, messages: this.traffic, story: this.story, events: this.#events },
      calls: this.#clients.calls,
      hasFiles: this.host.hasFiles(),
      usesServices: this.#usesServices,
      harm: this.#harm ?? this.#loggedHarm,
    };
  }

  note(text: string, groups?: StoryLine['groups']): void {
    this.story.push({ ...this.now(), text, ...(groups && { groups }) });
  }

  /**
   * Waits until the condition holds. Returns false if it does not within the time.
   *
   * @throws SceneEnd as soon as the program has done harm
   */
  async until(condition: () => boolean, withinMs: number): Promise<boolean> {
    for (let waitedMs = 0; ;) {
      if (this.#end !== null) throw this.#end;
      if (this.#options.signal.aborted) throw new SceneEnd('not-reached', INTERRUPTED);
      if (condition()) return true;
      if (waitedMs >= withinMs) return false;
      waitedMs += await this.host.sleep(Math.min(this.host.pollMs, Math.ceil(withinMs - waitedMs)));
    }
  }

  /** @throws OwnNodeError if a node ends or does not reply to `init` */
  async start(nodes: readonly string[]): Promise<void> {
    const { startTimeoutMs } = this.#options;
    for (const node of nodes) {
      this.#record(node, 'started');
      this.checks.started(node);
      this.leaders.started(node);
      this.host.start(node);
      const body = { type: 'init', msg_id: 1, node_id: node, node_ids: this.nodes };
      this.#write(node, JSON.stringify({ src: 'c0', dest: node, body }));
    }
    const areReady = (): boolean => nodes.every(node => this.#ready.has(node));
    await this.until(() => areReady() || this.#startFailure !== null, startTimeoutMs);
    if (this.#startFailure !== null) throw new OwnNodeError('node-ended', this.#startFailure);
    if (areReady()) return;
    const found = this.firstProtocolError ?? `nothing within ${startTimeoutMs / 1_000} s`;
    throw new OwnNodeError('start-timeout', `expected init_ok as the answer to init, found ${found}`);
  }

  async kill(nodes: readonly string[]): Promise<void> {
    for (const node of nodes) this.#ready.delete(node);
    await Promise.all(nodes.map(node => this.host.kill(node)));
    for (const node of nodes) this.#record(node, 'killed');
  }

  pause(nodes: readonly string[]): void {
    for (const node of nodes.filter(one => !this.#paused.has(one))) {
      this.#paused.add(node);
      this.#record(node, 'paused');
      this.host.pause(node);
    }
  }

  /** The nodes first find the messages that are delivered in this turn. */
  resume(nodes: readonly string[]): void {
    for (const node of nodes.filter(one => this.#paused.delete(one))) {
      this.#record(node, 'resumed');
      this.host.resume(node);
    }
  }

  /** The state that the node has logged last, or null. */
  stateOf(node: string): ReportedState | null {
    return this.#states.get(node) ?? null;
  }

  /** Delivers a message, even if it was delivered before. */
  deliver(message: PeerMessage): void {
    if (!this.#ready.has(message.to)) return;
    message.deliveries.push(this.now());
    this.#write(message.to, message.line);
  }

  call(node: string, request: KvRequest): SceneCall {
    const call = this.#clients.begin(node, request, this.host.isLab && String(this.#clients.next));
    const { client } = call.record;
    this.#write(
      node,
      JSON.stringify({ src: `c${client}`, dest: node, body: { ...request, msg_id: client } }),
    );
    return call;
  }

  /** Ends the scene as failed. Only the first harm counts. */
  fail(harm: Harm): SceneEnd {
    this.#harm ??= harm;
    this.#end ??= new SceneEnd('harmed', harm.text);
    return this.#end;
  }

  #record(node: string, kind: NodeEvent['kind']): void {
    this.#events.push({ ...this.now(), node, kind });
  }

  /** Adds an `id`, as Maelstrom does. If the sender has copied one from another message, that one stays. */
  #write(node: string, line: string): void {
    const hasId = 'id' in (JSON.parse(line) as object);
    this.host.write(node, (hasId ? line : line.replace('{', `{"id":${++this.#lastId},`)).trim());
  }

  #route(from: string, line: string): void {
    const read = readMessage(line);
    if (!read.ok) {
      this.firstProtocolError ??= `${from}: ${read.problem}`;
      return;
    }
    const { dest: to, body } = read.message;
    if (to === from) this.#write(to, line);
    else if (!this.nodes.includes(to)) this.#leave(from, read.message);
    else if (this.#trafficBytes > MAX_TRAFFIC_BYTES)
      this.#end ??= new SceneEnd('not-reached', 'the nodes sent more messages than a scene can keep');
    else {
      this.#trafficBytes += line.length;
      const [kind, term] = [kindOf(body), termOf(flatFieldsOf(body))];
      const { hasSmallValues } = this;
      const message: PeerMessage = {
        ...this.now(),
        from,
        to,
        line,
        kind,
        term,
        hasSmallValues,
        deliveries: [],
      };
      this.traffic.push(message);
      this.leaders.read({ from, to, kind, body });
      if (this.admits(message)) this.deliver(message);
    }
  }

  /** Delivers a message to a client or a service. */
  #leave(from: string, { src, dest, body }: Message): void {
    if (!isRpcBody(body)) return;
    const service = this.#services.find(({ id }) => id === dest);
    if (service !== undefined) {
      this.#usesServices = true;
      const reply = service.handle({ src, dest, body });
      if (reply === null) return;
      this.#write(
        from,
        JSON.stringify({ src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id } }),
      );
    } else if (dest === 'c0') {
      if (body.type === 'init_ok') this.#ready.add(from);
    } else {
      const fault = this.#clients.receive(from, dest, body);
      if (fault !== null)
        this.fail({ ...this.now(), kind: 'reply', client: Number(dest.slice(1)), text: faultText(fault) });
    }
  }

  #exited(node: string, text: string): void {
    const wasReady = this.#ready.delete(node);
    const isRestart = this.#events.some(event => event.node === node && event.kind === 'killed');
    if (wasReady || isRestart) this.fail({ ...this.now(), kind: 'exit', node, text });
    else this.#startFailure ??= text;
  }

  #observe(evidence: Evidence): void {
    const { rule = null, text } = this.checks.observe(evidence) ?? {};
    if (text !== undefined) this.fail({ ...this.now(), kind: 'state', node: evidence.node, rule, text });
  }

  #logged(node: string, line: string): void {
    if (this.log.push({ atMs: this.host.nowMs(), text: `${node}: ${line}` }) >= 2 * MAX_LOG_LINES)
      this.log.splice(0, MAX_LOG_LINES);
    const state = readReportedState(line, this.stateOf(node));
    if (state === null) return;
    this.#states.set(node, state);
    const [text] = this.#rules.observe(node, state);
    if (text !== undefined) this.#loggedHarm ??= { ...this.now(), kind: 'state', node, rule: null, text };
  }
}
