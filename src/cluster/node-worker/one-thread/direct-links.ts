/**
 * Links between nodes in the same thread. The receiver gets each frame without a copy. Frames on links with faults go
 * through the router, like everywhere else.
 *
 * @module
 */
import { bodyBytes, type Frame } from '../../../store/node/wire/frame.ts';
import { Forwarder } from '../../router/forwarder.ts';
import { RUNTIME_LINK } from '../../router/mailbox-counts.ts';
import type { NodeFlags } from '../../router/node-flags.ts';
import type { NodeSockets } from '../../router/node-sockets.ts';
import type { NodeLinks } from '../node-links.ts';

export class DirectLinks implements NodeLinks {
  readonly forwarder: Forwarder;
  /** Only in the simulator, where a node can behave as if it had a thread. */
  sockets: NodeSockets | undefined;
  readonly #flags: NodeFlags;
  readonly #route: (frame: Frame) => void;
  #receive: ((frame: Frame) => void) | null = null;
  /** Frames to send at the end of this turn. */
  #leaving: Frame[] = [];
  /** Frames that arrived before the node was ready or while it is paused. */
  #waiting: Frame[] = [];
  #isHeld = false;

  /** `route` receives the frames for which the forwarding table has no direct receiver. */
  constructor(forwarding: SharedArrayBuffer, flags: NodeFlags, route: (frame: Frame) => void) {
    this.forwarder = new Forwarder(forwarding);
    this.#flags = flags;
    this.#route = route;
  }

  open(receive: (frame: Frame) => void): void {
    this.#receive = receive;
    this.#takeAll();
  }

  send(frame: Frame): void {
    this.#leaving.push(frame);
  }

  flush(): void {
    const frames = this.#leaving;
    this.#leaving = [];
    for (const frame of frames)
      if (!this.forwarder.forward(frame) && this.sockets?.forward(frame) !== true) this.#route(frame);
  }

  /** Delivers a frame from another node to this node. */
  put(frame: Frame): void {
    if (this.#receive === null || this.#isHeld) this.#waiting.push(frame);
    else this.#take(this.#receive, frame);
  }

  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#takeAll();
  }

  /** Discards all waiting frames. From then on, the node neither sends nor receives. */
  close(): void {
    this.sockets?.close();
    this.#receive = () => {};
    this.#isHeld = false;
    this.#leaving = [];
    this.#waiting = [];
  }

  #takeAll(): void {
    if (this.#receive === null || this.#isHeld) return;
    const frames = this.#waiting;
    this.#waiting = [];
    for (const frame of frames) this.#take(this.#receive, frame);
  }

  #take(receive: (frame: Frame) => void, frame: Frame): void {
    this.#flags.mailbox.countConsumed(RUNTIME_LINK, bodyBytes(frame));
    receive(frame);
  }
}
