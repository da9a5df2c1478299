/**
 * Manages the clients of all nodes in this process: the list of clients, the faults between clients and nodes, and the
 * record of their calls.
 *
 * @module
 */

import type { ClientFault, ClientFaultRequest, ClientPattern } from '../../../contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../contract/calls/recorded-call.ts';
import type { EventDetail } from '../../../contract/status/event-detail.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import type { EntryTimes, LogTimes } from '../status/log-times.ts';
import { CallRecorder } from './call-recorder.ts';
import type { ClientsStatus, ConnectedClient } from './client-api.ts';
import type { ClientsControl } from './clients-control.ts';
import { FaultList, type FaultListOptions } from './fault-list.ts';
import type { CallReport, NodeClients } from './node-clients.ts';
import { type CallLife, RecentCalls, type RecentList } from './recent-calls.ts';
import { WriteCounts } from './write-counts.ts';

export interface RunningGateway {
  readonly isPaused: boolean;
  readonly gateway: ClientGateway;
}

/** Asynchronous interface to a gateway in any thread. */
export type ClientGateway = {
  readonly [Method in keyof NodeClients]: (
    ...args: Parameters<NodeClients[Method]>
  ) => Promise<Awaited<ReturnType<NodeClients[Method]>>>;
};

export interface ClientBoardOptions extends Omit<FaultListOptions, 'onExpired'> {
  /** Gateways of the running nodes. If `isPaused` is true, the gateway only replies after the node resumes. */
  readonly gateways: () => readonly RunningGateway[];
  /** @throws ControlError `bad-node` if there is no such node */
  readonly checkNode: (node: number) => void;
  /** Absent if this process sees no logs. */
  readonly logs?: { readonly times: LogTimes; readonly leader: () => number | null };
  /** Adds a line to the event log. */
  readonly emit: (node: number | null, detail: EventDetail) => void;
}

/** Timeout for the reports of running nodes, which can be late on a busy machine. */
const MARK_LIMIT_MS = 30_000;

export class ClientBoard implements ClientsControl {
  readonly faults: FaultList;
  readonly recorder: CallRecorder;
  readonly writes = new WriteCounts();
  readonly #gateways: ClientBoardOptions['gateways'];
  readonly #checkNode: (node: number) => void;
  readonly #emit: ClientBoardOptions['emit'];
  #lastMark = 0;
  /** For each requested mark, the function to call when a node has reported it or has ended. Nodes are identified by the number of their run. */
  readonly #marked = new Map<number, (generation: number) => void>();
  readonly #recent = new RecentCalls();
  readonly #logs: ClientBoardOptions['logs'];
  /** True while the gateways report calls for the list of recent calls. */
  #isWatching = false;

  constructor({ gateways, checkNode, emit, logs, ...options }: ClientBoardOptions) {
    this.#logs = logs;
    this.#gateways = gateways;
    this.#checkNode = checkNode;
    this.#emit = emit;
    this.faults = new FaultList({ ...options, onExpired: () => void this.spread() });
    this.recorder = new CallRecorder(() => emit(null, { code: 'record-full' }));
  }

  async add(request: ClientFaultRequest): Promise<ClientFault> {
    if (request.clients.node !== undefined) this.#checkNode(request.clients.node);
    const fault = this.faults.add(request);
    await this.spread();
    return fault;
  }

  async heal(fault?: number): Promise<void> {
    this.faults.heal(fault);
    await this.spread();
  }

  async calls(): Promise<readonly RecordedEvent[]> {
    if (!this.recorder.isOn) throw new ControlError('refused', 'no calls are being recorded');
    await this.#receiveAll();
    return this.recorder.events;
  }

  /**
   * Waits until all gateways have reported their calls so far. A client may receive its reply before this thread
   * receives the report.
   */
  async #receiveAll(): Promise<void> {
    const mark = ++this.#lastMark;
    const generations = new Set<number>();
    let onMarked = (): void => {};
    this.#marked.set(mark, generation => {
      generations.add(generation);
      onMarked();
    });
    const { length } = await this.#askAll(gateway => gateway.markCalls(mark));
    if (generations.size < length) {
      await new Promise<void>(resolve => {
        const timer = setTimeout(resolve, MARK_LIMIT_MS);
        onMarked = () => {
          if (generations.size < length) return;
          clearTimeout(timer);
          resolve();
        };
      });
    }
    this.#marked.delete(mark);
  }

  /** Handles the reports of a gateway. `generation` is the number of the node's run, unique in this process. */
  receive(node: number, generation: number, reports: readonly CallReport[]): void {
    for (const report of reports) {
      if (report.kind === 'struck') this.#emit(node, { code: 'client-fault', message: report.text });
      if (report.kind === 'marked') this.#marked.get(report.mark)?.(generation);
    }
    this.recorder.receive(generation, reports);
    if (this.#recent.isOn) this.#recent.receive(generation, reports);
    else if (this.#isWatching) this.#unwatch();
  }

  /** Call this when a node's thread or its gateway has ended. */
  end(generation: number): void {
    for (const onMarked of this.#marked.values()) onMarked(generation);
    this.recorder.end(generation);
    this.#recent.end(generation);
  }

  /** Initial client settings for a node that starts. */
  get forNewNode() {
    const recordsCalls = this.recorder.isOn || this.#recent.isOn;
    return { clientFaults: this.faults.shared, recordsCalls, writeCounts: this.writes.shared };
  }

  watchWrites(isOn: boolean): void {
    this.writes.watch('', isOn);
  }

  async writesOf(keys: readonly string[]): Promise<readonly number[] | null> {
    return this.writes.of(keys);
  }

  hasWrites(): boolean {
    return this.writes.hasWrites;
  }

  countWrite(words: readonly string[]): void {
    this.writes.count(words);
  }

  async recent(count: number): Promise<RecentList> {
    await this.#watch();
    return this.#recent.list(count);
  }

  async life(id: number): Promise<CallLife | null> {
    await this.#watch();
    const call = this.#recent.get(id);
    if (call === null) return null;
    const entry = await this.entryTimes(call.index ?? 0, call.term);
    return { call, repeats: this.#recent.repeatsOf(call), entry, leader: this.#logs?.leader() ?? null };
  }

  async entryTimes(index: number, term: number | undefined): Promise<EntryTimes | null> {
    const times = this.#logs?.times;
    if (times === undefined || index === 0) return null;
    return times.of(term === undefined ? times.committedAt(index) : { index, term });
  }

  /** Keeps the list of recent calls active. The first request makes the gateways report calls. */
  async #watch(): Promise<void> {
    if (this.#recent.ask() && this.#isWatching) return this.#receiveAll();
    this.#isWatching = true;
    if (!this.recorder.isOn) await this.#askAll(gateway => gateway.recordCalls(true));
  }

  #unwatch(): void {
    this.#isWatching = false;
    if (!this.recorder.isOn) void this.#askAll(gateway => gateway.recordCalls(false));
  }

  /** Resolves when every running node has the current faults. A paused node applies them before it resumes. */
  async spread(): Promise<void> {
    const { shared } = this.faults;
    await this.#askAll(gateway => gateway.setClientFaults(shared));
  }

  /** Lists the connected clients, except those of paused nodes, which cannot reply. */
  async clients(): Promise<readonly ConnectedClient[]> {
    return (await this.#askAll(gateway => gateway.clients())).flat();
  }

  async status(): Promise<ClientsStatus> {
    const clients = await this.clients();
    const { unused } = this.faults;
    return { clients, faults: this.faults.status(), ...(unused.length > 0 && { unused }) };
  }

  /** Cancels everything that clients have started but not finished, and stops the recording of calls. */
  async reset(): Promise<void> {
    this.recorder.isOn = false;
    this.#isWatching = false;
    await this.#askAll(async gateway => {
      await gateway.recordCalls(false);
      await gateway.resetClients();
    });
  }

  async disconnect(which: ClientPattern): Promise<number> {
    if (which.node !== undefined) this.#checkNode(which.node);
    const counts = await this.#askAll(gateway => gateway.disconnectClients(which));
    return counts.reduce((sum, count) => sum + count, 0);
  }

  async record(): Promise<void> {
    this.recorder.begin();
    await this.#askAll(async gateway => {
      // Switch the recording off and on, so that the gateway reports all open connections again.
      await gateway.recordCalls(false);
      await gateway.recordCalls(true);
    });
  }

  /**
   * Calls all gateways and returns the replies. Paused nodes are not awaited. A node that ends in the meantime is
   * ignored, because it has no clients any more.
   */
  async #askAll<Answer>(ask: (gateway: ClientGateway) => Promise<Answer>): Promise<readonly Answer[]> {
    const asked = this.#gateways().map(({ isPaused, gateway }) => ({ isPaused, answer: ask(gateway) }));
    for (const { answer } of asked) answer.catch(() => {});
    const answers = await Promise.allSettled(
      asked.filter(({ isPaused }) => !isPaused).map(({ answer }) => answer),
    );
    return answers.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value] : []));
  }
}
