/**
 * The gateway of one node. It listens for Redis clients and executes their commands through an engine.
 *
 * @module
 */

import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { isLoopback } from '../../base/addresses/listen-addresses.ts';
import type { GatewayCounters } from '../../contract/status/status.ts';
import type { Engine } from '../../store/engine/engine.ts';
import { threadPulse } from '../common/time/pulse.ts';
import { Batches } from './batching/batches.ts';
import { fenceWrites } from './batching/fence.ts';
import { submitRecord } from './batching/submit-record.ts';
import { PubSub } from './channels/pubsub.ts';
import { clientDescriptors, descriptorOf } from './client-descriptors.ts';
import { ClientPause } from './client-pause.ts';
import { ClientRegistry } from './client-registry.ts';
import { type CallObserver, ClientState, clientIdOf } from './client-state.ts';
import { answerOtherNode } from './commands/client/cluster-wide.ts';
import { COMMAND_TABLE } from './commands/lookup.ts';
import type { GatewayOptions, NodeEndpoint } from './config/options.ts';
import { restoreSettings, type Settings, settingsOf } from './config/settings.ts';
import { OPEN_ACCOUNT, type UserAccount } from './config/users.ts';
import { WrongPasswords } from './config/wrong-passwords.ts';
import { Connection } from './connection/connection.ts';
import { catchUpReplica } from './connection/read-once.ts';
import { ClientFaults } from './faults/client-faults.ts';
import { FreezeGuard } from './freeze-guard.ts';
import type { GatewayAdmin, GatewayServices } from './gateway-command.ts';
import { GatewayError } from './gateway-error.ts';
import { IdleClients } from './idle-clients.ts';
import { KeyWatch } from './key-watch.ts';
import { Listener } from './listener.ts';
import { logKeyEvents } from './logged-key-events.ts';
import { LongInput } from './long-input.ts';
import { LatencyEvents } from './metrics/latency-events.ts';
import { GatewayMetrics, type GatewayReport } from './metrics/metrics.ts';
import { CallJournal } from './record/call-journal.ts';
import { SlowLog } from './slow-log.ts';
import { Tap } from './tap.ts';
import { Tracking } from './tracking/tracking.ts';
import { WaitingClients } from './waiting-clients.ts';
import { MissingKeyObserver } from './watched-keys.ts';

/** Rejected clients must not fill the log. */
const FULL_REPORT_INTERVAL_MS = 60_000;
const TOO_MANY_CLIENTS = '-ERR max number of clients reached\r\n';
const DRAIN_POLL_MS = 5;
/**
 * Longest time for which a draining node waits until the log has removed its idle blocked clients. These clients have taken no element, so
 * giving up loses nothing. The time is short, so that a node without a leader stops soon.
 */
const DEPARTURE_MS = 250;

const hasSeveralHosts = (nodes: readonly NodeEndpoint[]): boolean =>
  nodes.some(({ host }) => host !== nodes[0]?.host);

export class Gateway {
  /** The connected clients and the faults that affect them. */
  readonly clients: ClientRegistry;
  readonly freezes: FreezeGuard;
  readonly #pulse: SharedArrayBuffer | undefined;
  readonly #settings: Settings;
  readonly #listener: Listener;
  readonly #connections = new Map<number, Connection>();
  readonly #batches: Batches;
  readonly #watch: KeyWatch;
  readonly #pubsub: PubSub;
  readonly #services: GatewayServices;
  readonly #metrics = new GatewayMetrics();
  readonly #controlledNodes: number | null;
  readonly #onClosing: () => void;
  #hasReportedDescriptors = false;
  #reportedFullAtMs = Number.NEGATIVE_INFINITY;
  #lastClientNumber = 0;
  #isHeld = false;
  #isDrained = false;
  #isClosed = false;

  /** @param admin control of the cluster for RAFT and CHAOS; if null, these commands reply with an error */
  constructor(options: GatewayOptions, engine: Engine, admin: GatewayAdmin | null = null) {
    this.#settings = settingsOf(options);
    this.#controlledNodes = options.controlledNodes ?? null;
    this.#onClosing = options.onClosing ?? (() => {});
    const report = options.notify ?? (() => {});
    this.#listener = new Listener({
      tls: options.tls ?? null,
      maxClients: this.#settings.limits.clients,
      mayKeep: socket => this.#hasClientDescriptor(socket),
      accept: socket => this.accept(socket),
      metrics: this.#metrics,
    });
    this.#watch = new KeyWatch(engine);
    this.#pulse = options.pulse;
    const resumeClients = (): void => {
      for (const connection of this.#connections.values()) connection.resume();
    };
    this.freezes = new FreezeGuard({
      clients: this.#connections,
      hasWrites: () => this.#batches.hasWrites,
      holdWrites: () => (hasSeveralHosts(this.#settings.nodes) ? (engine.holdWrites?.() ?? null) : null),
      confirmTerm: async () => (await catchUp()).isCaughtUp,
      onEnd: () => {
        this.#batches.refuseStale();
        resumeClients();
      },
    });
    this.#batches = new Batches(
      engine,
      this.#settings,
      this.#metrics,
      options.requestTimeoutMs,
      this.freezes,
    );
    const catchUp = (keys?: readonly string[], database?: number) =>
      catchUpReplica(this.#batches, COMMAND_TABLE, engine, keys, database);
    this.#pubsub = new PubSub({
      settings: this.#settings,
      watch: this.#watch,
      engine,
      batches: this.#batches,
      catchUp,
      cluster: admin,
      others: options.others ?? null,
      answerClient: request => answerOtherNode(request, this.#services),
    });
    this.#services = {
      settings: this.#settings,
      system: options.system,
      engine,
      admin,
      backups: options.backups ?? null,
      metrics: this.#metrics,
      slowLog: new SlowLog(),
      latency: new LatencyEvents(),
      log: report,
      wrongPasswords: new WrongPasswords(report),
      idle: new IdleClients(this.#connections),
      pause: new ClientPause(report, resumeClients),
      freezes: this.freezes,
      longInput: new LongInput(),
      tap: new Tap(this.#watch),
      faults: new ClientFaults(options.node),
      calls: new CallJournal(options.node, options.reportCalls ?? (() => {})),
      pubsub: this.#pubsub,
      otherNodes: this.#pubsub.peers.requests,
      waiting: new WaitingClients({
        batches: this.#batches,
        watch: this.#watch,
        engine,
        catchUp: (database, done, keys) =>
          void catchUp(keys, database).then(({ isCaughtUp, refusal }) => done(isCaughtUp, refusal)),
        requestTimeoutMs: options.requestTimeoutMs ?? 0,
      }),
      tracking: new Tracking({
        settings: this.#settings,
        watch: this.#watch,
        clients: this.#connections,
        place: () => engine.place?.() ?? null,
      }),
      missingKeys: this.#watch.isOffered ? new MissingKeyObserver(this.#watch) : null,
      clients: this.#connections,
      startedAtMs: Date.now(),
      table: COMMAND_TABLE,
      catchUp,
      inFlightBytes: () => this.#batches.bytes,
      hasWritesInFlight: () => this.#batches.hasWrites,
      fenceWrites: () => fenceWrites(this.#batches, engine),
      submit: (encode, words, settle, database) =>
        submitRecord(this.#batches, encode, words, settle, database),
    };
    this.clients = new ClientRegistry(this.#settings.node, this.#connections, this.#services, () =>
      this.#resetSettings(),
    );
  }

  /** The port on which the gateway listens. */
  get port(): number {
    return this.#settings.port;
  }

  get clientCount(): number {
    return this.#connections.size;
  }

  /**
   * @param takesAnyPort whether a free port may replace a port that is in use
   * @throws GatewayError `port-in-use`, `cannot-listen`, `unprotected`
   */
  async listen(takesAnyPort = false): Promise<void> {
    const { listenHost: host, port, users } = this.#settings;
    if (users.isOpen && !isLoopback(host)) {
      const why = `refusing to listen on ${host}: outside loopback a password is required`;
      throw new GatewayError('unprotected', port, why);
    }
    try {
      this.#settings.port = await this.#listener.listen(host, port, takesAnyPort);
    } catch (error) {
      void this.close();
      throw error;
    }
    if (!this.#listener.usesDescriptors) return;
    this.#fitClientsTo(this.#services.system.openFilesLimit());
    this.freezes.start(this.#pulse ?? threadPulse());
  }

  #fitClientsTo(openFiles: number): void {
    const settings = this.#settings;
    const isControlPort = this.#controlledNodes !== null;
    const clients = clientDescriptors(
      openFiles,
      this.#controlledNodes ?? settings.nodes.length,
      isControlPort,
    );
    const wanted = settings.limits.clients;
    settings.clientDescriptors = clients;
    settings.limits = { ...settings.limits, clients: Math.min(wanted, clients) };
    if (wanted <= clients || isControlPort) return;
    this.#services.log(
      `lowered max_clients from ${wanted} to ${clients}, because the process may open only ${openFiles} files. Its own files and the clients of its other nodes count too: raise ulimit -n`,
    );
  }

  #isBelowMaxClients(): boolean {
    const { clients } = this.#settings.limits;
    if (this.#connections.size < clients) return true;
    const nowMs = performance.now();
    if (nowMs - this.#reportedFullAtMs >= FULL_REPORT_INTERVAL_MS) {
      this.#reportedFullAtMs = nowMs;
      this.#services.log(
        `rejects new clients, because it has ${clients} connections: close some, or raise max_clients`,
      );
    }
    return false;
  }

  #hasClientDescriptor(socket: Socket): boolean {
    if (descriptorOf(socket) < this.#settings.clientDescriptors) return true;
    if (!this.#hasReportedDescriptors)
      this.#services.log(
        'refused a client, because the process is near its limit of open files: raise ulimit -n',
      );
    this.#hasReportedDescriptors = true;
    return false;
  }

  /**
   * Pauses or resumes the gateway together with its node. During a pause clients can connect, but the gateway neither reads commands nor
   * replies.
   */
  hold(isHeld: boolean): void {
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    this.#pubsub.hold(isHeld);
    for (const connection of [...this.#connections.values()]) connection.hold(isHeld);
  }

  /**
   * Takes no new connections or commands, and closes each connection after its last reply. Resolves when these replies are sent and each element
   * without a client is put back, or after `limitMs`.
   * @param graceMs time after the last pop in which other commands still run. Celery and RQ record a popped job with their next commands.
   * @returns the commands whose element may be lost, because their outcome is still unknown
   */
  async drain(limitMs: number, graceMs: number): Promise<readonly string[]> {
    const endMs = performance.now() + limitMs;
    const { waiting } = this.#services;
    if (graceMs > 0 && waiting.hold()) {
      while (!this.#isClosed && waiting.unresolved.length > 0 && performance.now() < endMs - 2 * graceMs)
        await delay(DRAIN_POLL_MS);
      await delay(graceMs);
    }
    this.#listener.stopAccepting();
    this.#isDrained = true;
    for (const connection of this.#connections.values()) connection.drain();
    waiting.drain();
    const departureEndMs = performance.now() + DEPARTURE_MS;
    // Do not wait for the replies of operators. An operator's `remove` may have started this draining, and replies only after it.
    const isBusy = (): boolean =>
      waiting.unresolved.length > 0 ||
      (waiting.hasLoggedWaits && performance.now() < departureEndMs) ||
      [...this.#connections.values()].some(({ owesReply, state }) => owesReply && !state.isOperator);
    while (!this.#isClosed && isBusy() && performance.now() < endMs) await delay(DRAIN_POLL_MS);
    return waiting.unresolved;
  }

  /** Call this after `drain`. Resolves when the system has taken the replies for slow readers, or after `limitMs`. */
  async sendReplies(limitMs: number): Promise<void> {
    const endMs = performance.now() + limitMs;
    const isSending = (): boolean =>
      [...this.#connections.values()].some(
        ({ owesReply, isSending, state }) => owesReply && isSending && !state.isListening,
      );
    while (!this.#isClosed && isSending() && performance.now() < endMs) await delay(DRAIN_POLL_MS);
  }

  /**
   * Closes each connection after its replies in flight, and keeps accepting new ones. Operators and the named clients of scripts stay, because
   * they have chosen this node. @returns the number of these connections
   */
  dismissClients(): number {
    const clients = [...this.#connections.values()].filter(
      ({ state }) => state.observer === null && !state.isOperator,
    );
    for (const client of clients) client.dismiss();
    return clients.length;
  }

  setDiskFull(isFull: boolean): void {
    this.#services.tracking.setDiskFull(isFull);
  }

  /** The commands of the unresolved pops, and the ids of those that are in the log. */
  get unresolved(): { readonly commands: readonly string[]; readonly waits: readonly number[] } {
    const { waiting } = this.#services;
    return { commands: waiting.unresolved, waits: waiting.undelivered };
  }

  /** Takes connections again after `drain`. @throws GatewayError */
  async reopen(): Promise<void> {
    this.#isDrained = false;
    this.#services.waiting.drain(false);
    await this.#listener.listen(this.#settings.listenHost, this.port);
    if (this.#isClosed) await this.#listener.close();
  }

  /** Stops listening and closes every connection immediately. Commands in flight receive no reply. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#services.calls.flush();
    this.#services.pause.close();
    this.freezes.stop();
    this.#services.faults.events.outages.replace([]);
    this.#services.idle.setTimeout(0);
    this.#pubsub.close();
    const closed = this.#listener.close();
    for (const connection of this.#connections.values()) connection.destroy();
    await closed;
  }

  async #resetSettings(): Promise<void> {
    this.#services.pause.end();
    restoreSettings(this.#settings);
    this.#services.idle.setTimeout(this.#settings.idleSeconds);
    const { engine } = this.#services;
    if ((engine.keyEvents?.() ?? null) !== null && engine.leader() !== null)
      await logKeyEvents(null, this.#services);
  }

  /** Returns the totals for the status stream. */
  counters(): GatewayCounters {
    const metrics = this.#metrics;
    const pause = this.#services.pause.status;
    return {
      connections: metrics.connections,
      rejectedConnections: metrics.rejectedConnections,
      refused: metrics.refused,
      unknown: metrics.unknown,
      protocolErrors: metrics.protocolErrors,
      slowReadersClosed: metrics.slowReadersClosed,
      authFailures: metrics.authFailures,
      tlsFailures: metrics.tlsFailures,
      inFlightBytes: this.#batches.bytes,
      heldInputBytes: metrics.heldInputBytes,
      lastCallAtMs: metrics.lastCallAtMs,
      ...(pause !== null && { pause }),
    };
  }

  /** Returns the same totals with the number of clients, the executed commands, and their latencies. */
  metrics(): GatewayReport {
    const metrics = this.#metrics;
    return {
      ...this.counters(),
      clients: this.#connections.size,
      writes: metrics.writes,
      reads: metrics.reads,
      durations: { write: metrics.writeDurations.totals(), read: metrics.readDurations.totals() },
    };
  }

  /** Serves a new client connection, with or without TLS. */
  accept(socket: Socket): void {
    this.#accept(socket, this.#settings.users.initial, '');
  }

  /** Serves a client of the cluster itself. It needs no password, because only an admin can start it. Returns false if it was refused. */
  acceptLocal(socket: Socket, name: string, observer: CallObserver): boolean {
    const state = this.#isClosed || this.#isDrained ? null : this.#accept(socket, OPEN_ACCOUNT, name);
    if (state !== null) state.observer = observer;
    return state !== null;
  }

  #accept(socket: Socket, user: UserAccount | null, name: string): ClientState | null {
    this.#metrics.connections++;
    this.freezes.accepted();
    this.#metrics.traffic.follow(socket);
    // Detects clients whose machine has disappeared without closing the connection.
    const { keepAliveSeconds } = this.#settings;
    socket.setKeepAlive(keepAliveSeconds > 0, keepAliveSeconds * 1000);
    const address = `${socket.remoteAddress}:${socket.remotePort}`;
    if (this.#services.faults.refusesConnection({ name, address, user: null })) {
      this.#services.faults.events.refuse(socket);
      this.#recordRefusal(address);
      return null;
    }
    if (!this.#isBelowMaxClients() || !this.#hasClientDescriptor(socket)) {
      this.#metrics.rejectedConnections++;
      socket.on('error', () => socket.destroy());
      socket.end(TOO_MANY_CLIENTS, () => socket.destroy());
      // Close at once if the system has taken the reply. Otherwise a burst of refused clients would hold descriptors until the next turn.
      if (descriptorOf(socket) >= 0 && socket.writableLength === 0) socket.destroy();
      return null;
    }
    const id = this.#nextClientId();
    const local = `${socket.localAddress}:${socket.localPort}`;
    const state = new ClientState(id, address, local, user, Date.now());
    state.name = name;
    state.database = this.#settings.firstDatabase;
    const connection = new Connection({
      socket,
      state,
      services: this.#services,
      batches: this.#batches,
      onClose: () => this.#connections.delete(id),
    });
    this.#connections.set(id, connection);
    for (const step of ['end', 'finish', 'error', 'close']) socket.on(step, this.#onClosing);
    if (this.#isHeld) connection.hold(true);
    if (this.#services.calls.isOn) this.#services.calls.connection('opened', state);
    return state;
  }

  #nextClientId(): number {
    return clientIdOf(this.#settings.node, ++this.#lastClientNumber);
  }

  /** Records the refused connection, so that the record shows clients that reconnect immediately. */
  #recordRefusal(address: string): void {
    const { calls } = this.#services;
    if (!calls.isOn) return;
    const asker = { id: this.#nextClientId(), name: '', address, user: null, database: 0 };
    calls.connection('opened', asker);
    calls.connection('closed', asker, 'fault');
  }
}
