/**
 * A running proxy in front of an existing server: its clients, the faults between them, and its status.
 *
 * @module
 */

import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { printHostPort } from '../../../src/base/addresses/host-port.ts';
import { isLoopback, listenHost } from '../../../src/base/addresses/listen-addresses.ts';
import { type ClientConnection, checkNobodyAccepts, plain } from '../../../src/base/client/index.ts';
import { controlEndpointsOf } from '../../../src/base/config/cluster-config.ts';
import type { KvResult } from '../../../src/cluster/common/actions/action.ts';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import { ClientBoard } from '../../../src/cluster/control/clients/client-board.ts';
import { runningGateway } from '../../../src/cluster/control/clients/running-gateway.ts';
import type { ClusterHandle } from '../../../src/cluster/control/handle.ts';
import type { NodeReport } from '../../../src/cluster/control/status/node-report.ts';
import { StatusBoard } from '../../../src/cluster/control/status/status-board.ts';
import { COMMAND_TABLE } from '../../../src/cluster/gateway/commands/lookup.ts';
import { replyText } from '../../../src/cluster/node-worker/reply-text.ts';
import { recordedReply } from '../../../src/contract/calls/recorded-reply.ts';
import { storeReplyOf } from '../../../src/contract/calls/store-reply.ts';
import { NO_FIGURES } from '../../../src/contract/status/no-figures.ts';
import type { ClusterStatus, NodeState, RaftStatus } from '../../../src/contract/status/status.ts';
import { simple } from '../../../src/store/kv/replies/reply.ts';
import { greetTarget, openOperator, type TargetFacts } from './greet-target.ts';
import type { TargetServer } from './open-server.ts';
import { PrivateServer } from './private-server.ts';
import { ProxyServer } from './proxy-server.ts';
import { Footprint } from './shared/footprint.ts';
import { finishText } from './shared/restore-texts.ts';
import { WriteGuard } from './shared/write-guard.ts';
import { PrivateCopy } from './source/private-copy.ts';
import type { SharedData, TargetSpec } from './target-spec.ts';

/** Time in which a restarted server must answer again. */
const RESTART_LIMIT_MS = 60_000;
/** A large server takes its time to delete everything. */
const OPERATOR_LIMIT_MS = 60_000;
const LOOK_EVERY_MS = 50;
const EMPTYING = [['FLUSHALL'], ['SCRIPT', 'FLUSH'], ['FUNCTION', 'FLUSH']];

type Spec = Pick<TargetSpec, 'server' | 'restartCommand' | 'takesBack' | 'config' | 'seed' | 'users'>;

interface Surroundings {
  readonly admin: Pick<ClusterHandle, 'execute'>;
  /** Is called with what the user must know about the data of the server. */
  readonly report: (text: string) => void;
}

interface Server {
  readonly target: TargetServer;
  readonly facts: TargetFacts;
  /** Null for a server that runs on its own. */
  readonly own: PrivateServer | null;
}

export class TargetRuntime {
  readonly board: StatusBoard;
  readonly clients: ClientBoard;
  readonly proxy: ProxyServer;
  readonly #spec: Spec;
  readonly #target: TargetServer;
  readonly #own: PrivateServer | null;
  readonly #footprint: Footprint | null;
  readonly #copy: PrivateCopy | null;
  readonly #host: string;
  #operator: ClientConnection | null = null;
  #plan = '';
  /** Connections of a fault script have negative numbers. */
  #lastScriptClient = 0;
  #state: NodeState = 'starting';
  #sinceMs = Date.now();
  #restarts = 0;
  /** The restart command, while it runs. */
  #restarting: Promise<void> | null = null;

  /** Starts the server if it is a private one, and asks it what it is. @throws ControlError `refused` with the reason in one line */
  static async create(spec: Spec, surroundings: Surroundings): Promise<TargetRuntime> {
    const { server } = spec;
    if ('target' in server) {
      const { target } = server;
      return new TargetRuntime(spec, { target, facts: await greetTarget(target), own: null }, surroundings);
    }
    const own = await PrivateServer.start(server.spawn, server.source?.lock != null);
    try {
      const target = { ...own.target, database: server.database ?? 0 };
      return new TargetRuntime(spec, { target, facts: await greetTarget(target), own }, surroundings);
    } catch (error) {
      await own.stop();
      throw error;
    }
  }

  private constructor(spec: Spec, { target, facts, own }: Server, { admin, report }: Surroundings) {
    const { config, seed } = spec;
    const [host = 'localhost'] = config.servers;
    this.#spec = spec;
    this.#target = target;
    this.#own = own;
    this.#host = host;
    const source = 'spawn' in spec.server ? spec.server.source : undefined;
    this.#copy = source === undefined ? null : new PrivateCopy(source, report);
    this.board = new StatusBoard(
      {
        startedAtMs: Date.now(),
        seed,
        durable: false,
        program: `${facts.program} at ${printHostPort(target)}`,
        electionTimeoutMs: config.electionTimeoutMaxMs,
        heartbeatMs: config.heartbeatMs,
        control: controlEndpointsOf(config),
      },
      Date.now,
    );
    this.clients = new ClientBoard({
      seed,
      checkNode,
      gateways: () => (this.#state === 'up' ? [runningGateway(this.proxy.clients)] : []),
      emit: (node, detail) => this.board.event(node, detail),
    });
    this.#footprint =
      spec.takesBack && own === null
        ? new Footprint(facts, COMMAND_TABLE, target, report, spec.restartCommand !== null)
        : null;
    this.proxy = new ProxyServer({
      footprint: this.#footprint,
      isPrivate: own !== null,
      target,
      listen: config.listen,
      users: spec.users,
      host,
      port: config.portStart,
      maxClients: config.maxClients,
      reportCalls: reports => this.clients.receive(0, this.#restarts, reports),
      report: message => this.board.event(0, { code: 'gateway-problem', message }),
      admin: { ...admin, status: async () => this.status() },
    });
  }

  /** @throws ControlError `refused`, GatewayError */
  async start(): Promise<void> {
    const target = this.#target;
    const host = listenHost(this.#spec.config, this.#host);
    if (!isLoopback(host) && target.password === undefined) {
      const why = `refusing to listen on ${host}: ${printHostPort(target)} needs no password, and outside loopback one is required`;
      throw new ControlError('refused', why);
    }
    try {
      await checkNobodyAccepts(host, this.#spec.config.portStart);
      this.#plan = (await this.#footprint?.survey()) ?? '';
      await this.proxy.listen();
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.#become('up');
  }

  /** Null if the proxy copies nothing. */
  sharedData(): SharedData | null {
    if (this.#footprint === null) return null;
    const { path } = this.#footprint;
    return {
      plan: this.#plan,
      path,
      hint: `keys of ${printHostPort(this.#target)} are not restored yet: ${finishText(path)}`,
    };
  }

  /** Resolves with the reason when the proxy refuses a command, because it could not be taken back. */
  refusal(): Promise<string> {
    return this.#footprint?.refusal() ?? new Promise(() => {});
  }

  async stop(): Promise<void> {
    this.clients.faults.dispose();
    this.#operator?.close();
    await this.proxy.close();
    await this.#footprint?.synced();
    this.#footprint?.close();
    if (this.#own === null) return;
    await this.#restarting?.catch(() => {});
    await this.#own.stop();
  }

  /** Removes what clients have written since the start. `flush` empties the whole server instead. @throws ControlError `refused` */
  async reset(flush: boolean): Promise<void> {
    if (this.#own !== null) {
      await this.#own.reset();
      return this.#copy?.writeTo(this.#own.target);
    }
    if (!flush) return this.#footprint?.reset();
    await this.#footprint?.reset().catch(() => {});
    for (const words of EMPTYING) {
      const { ok, text } = await this.#execute(words);
      // Redis 6 has no functions.
      if (!ok && words[0] !== 'FUNCTION') throw new ControlError('refused', `${words.join(' ')}: ${text}`);
    }
  }

  status(): ClusterStatus {
    this.board.report(0, reportOf(this.proxy));
    const node = {
      node: 0,
      host: this.#host,
      port: this.proxy.port,
      state: this.#state,
      sinceMs: this.#sinceMs,
      restarts: this.#restarts,
      lastError: null,
      clockOffsetMs: 0,
      diskFault: null,
      mailboxDepth: 0,
    };
    return this.board.status([node], []);
  }

  /** Runs the restart command. Clients find no server until `revive`. @throws ControlError */
  async kill(): Promise<void> {
    const { restartCommand } = this.#spec;
    const own = this.#own;
    if (restartCommand === null && own === null) {
      return refuse('cannot be stopped; --restart-command tells how to restart it');
    }
    if (this.#state !== 'up') throw new ControlError('node-down', 'node 0 is down');
    await this.#footprint?.beforeRestart();
    this.#become('down');
    this.#operator?.close();
    this.#operator = null;
    const closed = this.proxy.close();
    this.#restarting = closed.then(async () => {
      await this.#footprint?.takeFingerprints();
      await (own?.restart() ?? runRestart(restartCommand ?? ''));
    });
    // `revive` awaits it. An earlier failure must not end the program.
    this.#restarting.catch(() => {});
    await closed;
    this.clients.end(this.#restarts);
    this.board.event(0, { code: 'killed' });
  }

  /** Waits until the restarted server answers. @throws ControlError `refused`, `timeout` */
  async revive(): Promise<void> {
    if (this.#state === 'up') throw new ControlError('node-up', 'node 0 is up');
    await this.#restarting;
    const endMs = performance.now() + RESTART_LIMIT_MS;
    for (;;) {
      try {
        await greetTarget(this.#target);
        break;
      } catch (error) {
        if (performance.now() > endMs) throw error;
        await sleep(LOOK_EVERY_MS);
      }
    }
    this.#restarts++;
    const { clientFaults, recordsCalls } = this.clients.forNewNode;
    this.proxy.clients.setClientFaults(clientFaults);
    this.proxy.clients.recordCalls(recordsCalls);
    await this.proxy.listen();
    this.#become('up');
    this.board.event(0, { code: 'started' });
  }

  /** Runs a command of the operator. @throws ControlError `refused` if the server cannot be reached */
  async kv(args: readonly string[]): Promise<KvResult> {
    if (this.#footprint === null) return this.#execute(args);
    // A write of a fault script is taken back like one of the program. It has a connection of its own, whose state is known.
    const state = { id: --this.#lastScriptClient, database: this.#target.database ?? 0, transaction: null };
    const guard = new WriteGuard(this.#footprint, state);
    const clearance = guard.clearanceOf((args[0] ?? '').toLowerCase(), args, performance.now());
    const connection = await openOperator(this.#target);
    try {
      if (clearance === null) return await this.#execute(args, connection);
      for (let copying = guard.wait(clearance); copying !== null; copying = guard.wait(clearance))
        await copying;
      if (clearance.refusal !== null) throw new ControlError('refused', clearance.refusal);
      for (const words of guard.introduction()) void connection.execute(words);
      guard.sending(args, clearance, () => {});
      guard.flush();
      return await this.#execute(args, connection);
    } finally {
      connection.close();
      guard.close();
    }
  }

  async #execute(args: readonly string[], given?: ClientConnection): Promise<KvResult> {
    const startedAtMs = performance.now();
    const connection = given ?? (await this.#openOperator());
    const outcome = await connection.execute(args.map(word => Buffer.from(word, 'latin1')));
    const elapsedMs = performance.now() - startedAtMs;
    const about = { index: null, term: null, elapsedMs };
    if (outcome.kind !== 'ok') {
      const { message } = outcome.error;
      const text = outcome.error.code === 'reply' ? `(error) ${message}` : message;
      return { ok: false, unknown: outcome.kind === 'unknown', text, value: null, ...about };
    }
    const reply = recordedReply(
      outcome.reply.kind === 'simple' ? simple(outcome.reply.text) : plain(outcome.reply),
    );
    const value = outcome.reply.kind === 'bulk' ? String(plain(outcome.reply)) : null;
    const text = replyText(storeReplyOf(outcome.reply, 'latin1'));
    return { ok: true, unknown: false, text, reply, value, ...about };
  }

  async #openOperator(): Promise<ClientConnection> {
    if (this.#operator?.closed !== false)
      this.#operator = await openOperator(this.#target, OPERATOR_LIMIT_MS);
    return this.#operator;
  }

  #become(state: NodeState): void {
    this.#state = state;
    this.#sinceMs = Date.now();
  }
}

export const checkNode = (node: number): void => {
  if (node !== 0)
    throw new ControlError('bad-node', `there is no node ${node}: the server behind this proxy is node 0`);
};

export const refusalText = (what: string): string =>
  `the server behind this proxy runs on its own: it ${what}`;

/** @throws ControlError `unsupported` always: the operation needs a server of this program */
export const refuse = (what: string): never => {
  throw new ControlError('unsupported', refusalText(what));
};

const MAX_CHARACTERS = 300;

/**
 * Restarts the server behind the proxy with the user's line of the shell.
 * @throws ControlError `refused` with the last output of a command that fails
 */
export function runRestart(command: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('sh', ['-c', command], { stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    const keep = (text: Buffer): void => {
      output = (output + text.toString()).slice(-MAX_CHARACTERS);
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    const fail = (why: string): void => {
      const last = output.trim().split('\n').at(-1) ?? '';
      const said = last === '' ? '' : `: ${last}`;
      reject(new ControlError('refused', `the restart command ${why}${said}`));
    };
    child.once('error', error => fail(error.message));
    // The server may keep the pipes open when it goes on in the background.
    child.once('exit', (code, signal) =>
      code === 0 ? resolve() : fail(`ended with ${signal ?? `status ${code}`}`),
    );
  });
}

const ALONE: RaftStatus = {
  role: 'leader',
  term: 0,
  vote: null,
  leader: 0,
  firstIndex: 1,
  lastIndex: 0,
  lastTerm: 0,
  commit: 0,
  applied: 0,
  snapshotIndex: 0,
  electionElapsedMs: 0,
  electionTimeoutMs: 0,
  voters: [0],
  learners: [],
  joint: false,
  progress: [],
  tailTerms: [],
  votesGranted: [],
};

/** Describes the server behind the proxy as a node of the status. It leads, because there is no other. */
const reportOf = (proxy: ProxyServer): NodeReport => ({
  raft: ALONE,
  ...NO_FIGURES,
  clients: proxy.clientCount,
  // The proxy does not tell writes from reads, because it does not look at most commands.
  writes: 0,
  reads: proxy.calls,
  writeLatency: null,
  gateway: proxy.counters(),
});
