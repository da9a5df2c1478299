/**
 * Decides when a connection reads from its socket, and enforces the limits of the input that the connection holds.
 *
 * @module
 */
import type { Socket } from 'node:net';
import { refusal } from '../../../store/engine/outcome-replies.ts';
import type { ClientState } from '../client-state.ts';
import type { GatewayServices } from '../gateway-command.ts';
import type { ConnectedClient, ConnectionContext } from './connection-context.ts';
import type { Input } from './input.ts';
import type { Output } from './output.ts';
import type { SegmentRunner } from './segment-runner.ts';

const HELD_TOO_MUCH = refusal('overloaded', 'the input of all clients is over its limit; not executed');
const PIPELINE_TOO_LONG = refusal(
  'overloaded',
  'the client sent more than client-output-limit without reading replies; this and all later commands were not executed',
);
/** Time for which a client at the limit of its pipeline may read nothing before the rest of the pipeline is refused. */
const FULL_PIPELINE_WAIT_MS = 2000;
/** A connection that holds less input than this is not closed when all connections together exceed their limit. */
const SMALL_INPUT_BYTES = 64 * 1024;

export class BackPressure {
  readonly #client: ConnectedClient;
  readonly #state: ClientState;
  readonly #services: GatewayServices;
  readonly #input: Input;
  readonly #output: Output;
  readonly #socket: Socket;
  readonly #runner: SegmentRunner;
  #isSocketPaused = false;
  #isNodePaused = false;
  /** Whether this connection has stopped reading its long command for a moment, so that other connections get their turn. */
  #isYielding = false;
  #heldBytes = 0;

  constructor({ client, services, input, output }: ConnectionContext, socket: Socket, runner: SegmentRunner) {
    this.#client = client;
    this.#state = client.state;
    this.#services = services;
    this.#input = input;
    this.#output = output;
    this.#socket = socket;
    this.#runner = runner;
  }

  /** Reads from the socket only while there is room for more input, or while the input is discarded. */
  balance(): void {
    const hasRoom = !(this.#input.isFull || this.#output.blocked) || this.#buffersPipeline;
    const isDiscarded = this.#client.phase !== 'open' || this.#runner.hasFailed;
    const isFull = this.#isYielding || !(hasRoom || isDiscarded);
    // A client that a fault has cut off can disconnect. The gateway notices that only by reading the socket.
    const mustWait = this.#isNodePaused || (isFull && this.#runner.faults?.isLost !== true);
    if (mustWait === this.#isSocketPaused) return;
    this.#isSocketPaused = mustWait;
    if (mustWait) this.#socket.pause();
    else this.#socket.resume();
  }

  /**
   * Whether the gateway reads on beyond the usual limit, for one of two reasons:
   *
   * - The client reads no replies. Many clients send a whole pipeline first, so both sides would wait for ever.
   * - A command waits. Only reading shows that its client has left.
   */
  get #buffersPipeline(): boolean {
    const isWaiting = this.#state.isWaiting || this.#runner.isWaiting || this.#services.freezes.holdsWrites;
    if ((this.#output.unreadMs === 0 && !isWaiting) || !this.#state.authenticated) return false;
    return this.#input.heldBytes <= this.#services.settings.limits.outputLimitBytes;
  }

  /**
   * Enforces the input limit for all connections together. Above the limit, a connection that holds much unprocessed input receives an
   * error and is closed.
   */
  countHeld(): void {
    const { metrics, settings } = this.#services;
    const held = this.#input.heldBytes + (this.#state.transaction?.bytes ?? 0);
    metrics.heldInputBytes += held - this.#heldBytes;
    this.#heldBytes = held;
    const isOver = metrics.heldInputBytes > settings.limits.totalInputBytes;
    // The gateway must keep reading from a blocked client, so only a disconnection limits its input.
    if (this.#state.isWaiting && this.#input.isFull && (isOver || held > settings.limits.outputLimitBytes))
      this.#client.cutOff(`which has sent ${held} bytes while it was blocked`);
    if (!isOver || held < SMALL_INPUT_BYTES || this.#runner.isExecuting || this.#client.phase !== 'open')
      return;
    this.#output.write(HELD_TOO_MUCH);
    this.#client.endAfterReply();
  }

  /** Refuses the rest of a pipeline that is over its limit, if the client reads no replies. */
  checkPipeline(): void {
    const isOver = this.#input.heldBytes > this.#services.settings.limits.outputLimitBytes;
    if (isOver && !this.#runner.hasFailed && this.#output.unreadMs >= FULL_PIPELINE_WAIT_MS) {
      this.#runner.refuseRest(PIPELINE_TOO_LONG);
      this.#services.log(
        `refused the rest of the pipeline of client ${this.#state.id}, which reads no replies`,
      );
    }
  }

  /** Call this after each chunk of input. During a long command, the other connections get their turn. */
  received(bytes: number): void {
    if (this.#heldBytes <= SMALL_INPUT_BYTES || this.#isYielding) return;
    this.#isYielding = this.#services.longInput.mustWait(bytes, () => {
      this.#isYielding = false;
      if (this.#client.phase !== 'closed') this.balance();
    });
    this.balance();
  }

  setNodePaused(isPaused: boolean): void {
    this.#isNodePaused = isPaused;
    if (isPaused) this.#socket.cork();
    else this.#socket.uncork();
    this.balance();
  }

  close(): void {
    this.#services.metrics.heldInputBytes -= this.#heldBytes;
    this.#heldBytes = 0;
    // Free the input now. A segment in flight keeps this closed connection in memory, but the input limit no longer counts its buffer.
    this.#input.discard();
  }
}
