/**
 * Runs tested programs as a cluster: combines their processes, links, gateways and status.
 *
 * @module
 */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import { clientLimits } from '../../../src/cluster/common/threads/client-limits.ts';
import { MACHINE_TIME } from '../../../src/cluster/common/time/cluster-time.ts';
import { TraceFile } from '../../../src/cluster/common/trace-file.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import type { NodeReport } from '../../../src/cluster/control/status/node-report.ts';
import { ProcessCluster } from '../../../src/cluster/external/process-nodes/process-cluster.ts';
import type { LifecycleEvent } from '../../../src/cluster/supervisor/supervisor.ts';
import { NO_FIGURES } from '../../../src/contract/status/no-figures.ts';
import type { ClusterStatus, RaftStatus } from '../../../src/contract/status/status.ts';
import { LinKvEngine } from '../../../src/store/engine/lin-kv/lin-kv-engine.ts';
import { RaftRules } from '../checkers/raft-rules.ts';
import { NO_NODE_SERVES, OwnNodeError } from '../own-node-error.ts';
import { linkCode } from '../program/program-files.ts';
import { idOf, type Message, type Service } from '../protocol/message.ts';
import type { ProtocolError } from '../protocol/protocol-errors.ts';
import { NodeTrace } from '../state/node-trace.ts';
import { raftStatusOf } from '../state/reported-state.ts';
import { LeaderReader } from '../traffic/leader-reader.ts';
import { kindOf } from '../traffic/traffic.ts';
import { introduceNode } from './introduce-node.ts';
import { MessageTypes } from './message-types.ts';
import { NodeLinKv } from './node-lin-kv.ts';
import { NodeNetwork } from './node-network.ts';
import type { OwnNodesSpec } from './own-nodes-spec.ts';
import { ProgramElections } from './program-elections.ts';
import { LogFile, ProgramNode } from './program-node.ts';
import { ProgramProcess } from './program-process.ts';
import { ScriptCalls } from './script-calls.ts';

/** Number of log lines per node in each status. */
const SHOWN_LINES = 20;
/** Number of message types in each status. A program may invent any number of types. */
const SHOWN_TYPES = 50;

const MAX_BROKEN_RULES = 100;
/** Later errors are kept only if they have a new code. */
const MAX_PROTOCOL_ERRORS = 50;

/** Judges what an adapter inside the nodes reports on standard error. */
export interface AdapterRules {
  started(node: string): void;
  /** @returns the broken rules, or null if the line is no report of the adapter */
  observe(node: string, line: string): readonly string[] | null;
}

export class ProgramRuntime extends ProcessCluster<ProgramProcess> {
  readonly language: MessageTypes;
  readonly network: NodeNetwork;
  readonly calls: ScriptCalls;
  readonly elections: ProgramElections;
  readonly #spec: OwnNodesSpec;
  readonly #nodes: readonly ProgramNode[];
  readonly #directory: string;
  readonly #trace: NodeTrace | null;
  readonly #rules = new RaftRules();
  readonly #leaders: LeaderReader;
  readonly #adapterRules: AdapterRules | null;
  /** Descriptions of the first broken rules. */
  readonly brokenRules: string[] = [];
  readonly mistakes: ProtocolError[] = [];

  constructor(
    spec: OwnNodesSpec,
    services: readonly Service[],
    execute: (line: string) => Promise<CommandResult>,
    adapterRules: AdapterRules | null,
  ) {
    const language = new MessageTypes();
    const directory = spec.dataDirectory ?? mkdtempSync(join(tmpdir(), 'raftkv-nodes-'));
    super({
      spec,
      execute,
      createEngine: node =>
        new LinKvEngine(
          new NodeLinKv(this.network, node, spec.config.rpcTimeoutMs),
          clientLimits(spec.config).script,
        ),
      maxValueBytes: spec.config.maxValueBytes,
      temporaryDirectory: spec.dataDirectory === null ? directory : null,
      program: spec.program.text,
      language,
    });
    this.language = language;
    this.#spec = spec;
    this.#adapterRules = adapterRules;
    this.#directory = directory;
    this.#leaders = new LeaderReader(spec.nodes);
    this.elections = new ProgramElections(this.#leaders, {
      tap: this.router.tap,
      status: () => this.status(),
      timeouts: spec.config,
    });
    this.#trace = spec.traceFile === null ? null : new NodeTrace(new TraceFile(spec.traceFile));
    this.#nodes = Array.from({ length: spec.nodes }, (_, node) => this.#createNode(node));
    this.network = new NodeNetwork({
      router: this.router,
      services,
      onProtocolError: (node, text, code) => this.node(node).protocolErrors.mistake(text, code),
      trace: this.#trace,
      livesBefore: spec.dataDirectory === null ? 0 : countLives(spec.dataDirectory),
      latency: spec.latency,
      seed: spec.seed,
    });
    this.calls = new ScriptCalls(this, spec);
  }

  #createNode(node: number): ProgramNode {
    const logs = this.#spec.logDirectory ?? this.#spec.dataDirectory;
    return new ProgramNode({
      node,
      trace: this.#trace,
      logFile: logs === null ? null : new LogFile(join(logs, `${idOf(node)}.log`)),
      onProtocolError: ({ code, text }) => {
        this.board.event(node, { code: 'protocol-violation', mistake: code, message: text });
        const isKept =
          this.mistakes.length < MAX_PROTOCOL_ERRORS || !this.mistakes.some(kept => kept.code === code);
        if (isKept) this.mistakes.push({ code, text: `node ${node}: ${text}` });
      },
    });
  }

  /**
   * Starts all nodes. Resolves when every node has replied to `init` or has failed. If `waitsForAll` is false, resolves when the first node
   * has replied. Failed nodes stay down, and the event log contains the reason.
   *
   * @throws the first failure if no node has replied
   */
  async start(): Promise<void> {
    const starts = this.#nodes.map((_, node) => this.supervisor.start(node));
    const all = Promise.allSettled(starts);
    try {
      await Promise.any(starts);
      if (this.#spec.waitsForAll) await all;
      await this.serve();
    } catch (error) {
      await this.stop();
      if (!(error instanceof AggregateError)) throw error;
      const [first] = error.errors as readonly Error[];
      const text = `no node of ${this.#spec.program.text}${NO_NODE_SERVES}${first?.message}`;
      throw new OwnNodeError('node-ended', text);
    }
  }

  protected override async closeNetwork(): Promise<void> {
    this.calls.close();
    this.elections.end();
    await Promise.all(this.#nodes.map(node => node.close()));
    this.network.close();
    this.#trace?.close();
  }

  /** @throws ControlError `bad-node` */
  node(node: number): ProgramNode {
    const found = this.#nodes[node];
    if (found === undefined) throw new ControlError('bad-node', `there is no node ${node}`);
    return found;
  }

  override status(): ClusterStatus {
    this.#report();
    const status = { ...super.status(), messageTypes: this.language.names.slice(0, SHOWN_TYPES) };
    const withRoles = this.#logsState() ? status : withInferredRoles(status, this.#leaders);
    this.calls.observe(withRoles);
    return withRoles;
  }

  /** A logged state outranks the inferred one, on all nodes. */
  #logsState(): boolean {
    return this.#nodes.some(node => node.hasLoggedState);
  }

  #readRoles(node: number, { dest: to, body }: Message, atMs: number): void {
    const from = idOf(node);
    const receiver = this.network.nodeIds.indexOf(to);
    // A replay needs the messages of a program that logs its state, too.
    const isNeeded = !this.#logsState() || this.elections.isRecording || !this.#leaders.knowsRoles;
    if (to === from || receiver < 0 || !isNeeded) return;
    const message = { from, to, kind: kindOf(body), body };
    this.#leaders.read(message);
    this.elections.sent(node, receiver, message, atMs);
  }

  protected override linesOf(node: number): readonly string[] {
    return this.node(node).lines(SHOWN_LINES);
  }

  #report(): void {
    const states = this.#nodes.map(({ state }) => state);
    for (const node of this.#nodes.keys()) {
      const gatewayReport = this.gatewayOf(node).report();
      this.board.report(node, ownReport(raftStatusOf(node, states), gatewayReport));
    }
  }

  protected override launch(node: number): ProgramProcess {
    const own = this.node(node);
    own.restart();
    this.#leaders.started(idOf(node));
    this.#adapterRules?.started(idOf(node));
    this.#trace?.started(node, this.#spec.program.text);
    const directory = join(this.#directory, idOf(node));
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const { program } = this.#spec;
    linkCode(program.code, program.directory, directory);
    return new ProgramProcess({
      program,
      directory,
      watchdog: this.watchdog,
      onOutput: line => {
        own.protocolErrors.lines++;
        const atMs = MACHINE_TIME.sharedMs();
        const message = this.network.send(node, line);
        if (message === null) return;
        own.protocolErrors.see(message);
        this.#readRoles(node, message, atMs);
      },
      onLog: line => {
        const broken = this.#adapterRules?.observe(idOf(node), line) ?? null;
        if (broken !== null) this.#reportBroken(node, broken);
        else if (own.log(line) && own.state !== null)
          this.#reportBroken(node, this.#rules.observe(idOf(node), own.state));
      },
      onTooLong: (bytes, limit) =>
        own.protocolErrors.mistake(`expected a line of at most ${limit} bytes, found one of ${bytes}`),
      onFlood: limit =>
        own.protocolErrors.mistake(`prints more than ${limit} lines a second, so it is slowed down`, 'flood'),
      onExit: () => this.network.detach(node),
      greet: process =>
        introduceNode(this.network, node, process, own.protocolErrors, this.#spec.startTimeoutMs),
    });
  }

  #reportBroken(node: number, rules: readonly string[]): void {
    for (const text of rules) {
      this.board.event(node, { code: 'rule-broken', message: text });
      if (this.brokenRules.length < MAX_BROKEN_RULES) this.brokenRules.push(text);
    }
  }

  protected override changed(node: number, { kind }: LifecycleEvent): void {
    if (kind === 'up' || kind === 'paused' || kind === 'resumed') return;
    this.#trace?.ended(node);
    this.elections.nodeEnded(node);
  }
}

function withInferredRoles(status: ClusterStatus, leaders: LeaderReader): ClusterStatus {
  if (!leaders.knowsRoles) return { ...status, leaderSource: 'unknown' };
  const nodes = status.nodes.map(node => {
    const inferred = leaders.stateOf(idOf(node.node));
    return inferred === null ? node : { ...node, inferred };
  });
  const leader = leaders.leaderAmong(
    nodes.filter(({ state }) => state === 'up').map(({ node }) => idOf(node)),
  );
  return {
    ...status,
    nodes,
    leader: nodes.find(({ node }) => idOf(node) === leader)?.node ?? null,
    leaderSource: 'inferred',
    term: Math.max(0, ...nodes.map(({ inferred }) => inferred?.term ?? 0)),
  };
}

const FILE = 'lives.txt';

/**
 * Counts how often a directory of own nodes was used.
 *
 * Programs may store in their files which requests they have executed, so request ids must not repeat with the same files.
 *
 * Returns the number of earlier uses and counts this one.
 */
function countLives(directory: string): number {
  const path = join(directory, FILE);
  const before = existsSync(path) ? Number.parseInt(readFileSync(path, 'utf8'), 10) || 0 : 0;
  writeFileSync(path, `${before + 1}\n`, { mode: 0o600 });
  return before;
}

const NOTHING_REPORTED: Omit<NodeReport, 'raft'> = {
  ...NO_FIGURES,
  writeLatency: null,
};

/**
 * Combines the state that a tested program reports and the counters of its gateway into a node report.
 *
 * The applied state is not hashed, so it counts as equal on all nodes.
 */
const ownReport = (raft: RaftStatus | null, gatewayReport: Partial<NodeReport>): NodeReport => ({
  ...NOTHING_REPORTED,
  ...gatewayReport,
  raft,
  hashedIndex: raft?.applied ?? 0,
});
