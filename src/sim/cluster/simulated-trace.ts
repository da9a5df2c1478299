/**
 * Writes the trace of a simulated cluster, with the same events as that of a real one.
 *
 * @module
 */
import { type TraceFields, TraceFile } from '../../cluster/common/trace-file.js';
import { faultyLinks } from '../../cluster/router/faulty-links.js';
import { fieldsOfMessage, RAFT_LANGUAGE } from '../../cluster/router/message-language.js';
import { setFields } from '../../contract/link-faults.js';
import type { LoggedEvent } from '../../contract/status/event-detail.js';
import { kindNumber } from '../../store/node/wire/codec.js';
import type { Flight } from '../nodes/network.js';
import type { Simulation } from '../simulation.js';
import type { SimulatedBoard } from './simulated-board.js';

/** Node number for events of the whole cluster. */
const CLUSTER = -1;

export class SimulatedTrace {
  readonly #file: TraceFile;
  readonly #simulation: Simulation;
  readonly #board: SimulatedBoard;
  #messages = 0;
  #haveLinksChanged = false;

  constructor(path: string, simulation: Simulation, board: SimulatedBoard) {
    this.#file = new TraceFile(path);
    this.#simulation = simulation;
    this.#board = board;
    board.board.onReported = event => this.#told(event);
    simulation.network.onFaults = () => {
      this.#haveLinksChanged = true;
    };
  }

  begin(): void {
    this.traced(CLUSTER, { ev: 'links', links: [], begins: true });
  }

  traced(node: number, fields: TraceFields): void {
    if (this.#haveLinksChanged) this.#addLinks();
    this.#file.add(node, fields);
    this.#file.flush();
  }

  crashed(node: number): void {
    this.traced(node, { ev: 'crash' });
  }

  /** Leaves out heartbeats and clock messages, as a real node does. */
  sent({ from, to, message, sentMs, arrivesMs }: Flight): void {
    const kind = message.type;
    if (kind.startsWith('Heartbeat') || RAFT_LANGUAGE.isAside?.(kindNumber(kind))) return;
    const id = ++this.#messages;
    this.traced(from, { ev: 'message', id, to, kind, fields: fieldsOfMessage(message) });
    if (arrivesMs === null) return;
    const { queue, group } = this.#simulation;
    queue.after(arrivesMs - sentMs, () => {
      if (group.nodes[to]?.life === 'up') this.traced(to, { ev: 'deliver', id });
    });
  }

  close(): void {
    this.#file.close();
  }

  #told({ kind, node, text, detail }: LoggedEvent): void {
    if (node !== null && detail?.code === 'paused') this.traced(node, { ev: 'pause' });
    if (node !== null && detail?.code === 'resumed') this.traced(node, { ev: 'resume' });
    this.traced(node ?? CLUSTER, { ev: 'told', kind, text, detail });
  }

  #addLinks(): void {
    this.#haveLinksChanged = false;
    const { network } = this.#simulation;
    const faulty = faultyLinks({ size: this.#board.size, faults: (from, to) => network.faults(from, to) });
    this.#file.add(CLUSTER, {
      ev: 'links',
      links: faulty.map(({ from, to, faults }) => ({ from, to, faults: setFields(faults) })),
    });
  }
}
