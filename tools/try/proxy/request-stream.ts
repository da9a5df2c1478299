/**
 * Divides what a client sends into requests. Most of them pass unchanged. A request whose arguments matter is completed first.
 *
 * @module
 */
import { BROKEN, RequestFrames } from './frames/request-frames.ts';

export interface RequestEvents {
  /** Called with the bytes for the server, in order. */
  readonly send: (bytes: Buffer) => void;
  /** Called after this many requests were sent without a look at their arguments. */
  readonly passed: (requests: number) => void;
  /** Called with a whole request whose arguments matter. Returns whether the next request may follow at once. */
  readonly start: (frame: Buffer) => boolean;
}

export class RequestStream {
  readonly #events: RequestEvents;
  readonly #frames: RequestFrames;
  /** Received bytes whose requests were not looked at yet. */
  readonly #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** The part of a request that has arrived and was not sent on. */
  #begun: Buffer[] = [];
  /** Whether the beginning of the current request was already sent on. */
  #isPassing = false;
  /** Whether the requests can no longer be told apart. */
  #isRaw = false;

  /** @param plainNames if not null, the arguments of all other commands matter */
  constructor(events: RequestEvents, plainNames: ReadonlySet<string> | null = null) {
    this.#frames = new RequestFrames(plainNames);
    this.#events = events;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Number of bytes that wait for `next`. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** From now on the client sends something else than requests, as a replica does. */
  passAll(): void {
    this.#isRaw = true;
  }

  /** Keeps the bytes until `next` is called. */
  keep(bytes: Buffer): void {
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
  }

  /** Takes the oldest bytes that wait. Returns false if there are none. */
  next(readsAll: boolean): boolean {
    const bytes = this.#waiting.shift();
    if (bytes === undefined) return false;
    this.#waitingBytes -= bytes.length;
    this.take(bytes, readsAll);
    return true;
  }

  /**
   * Sends the requests in `bytes` to the server, up to one after which the next must wait. No other bytes may wait.
   *
   * @param readsAll whether the arguments of every request matter
   */
  take(bytes: Buffer, readsAll: boolean): void {
    if (this.#isRaw) {
      this.#events.send(bytes);
      return;
    }
    /** Beginning of the bytes that are not sent yet, and of the current request. */
    let from = 0;
    let at = 0;
    let passed = 0;
    while (at < bytes.length) {
      const end = this.#frames.next(bytes, at);
      if (end < 0) {
        this.#pass(bytes, from, at, passed);
        if (end === BROKEN) this.#passRaw(bytes.subarray(at));
        else this.#keepRest(bytes.subarray(at), readsAll);
        return;
      }
      if (this.#isPassing || (!readsAll && !this.#frames.isNoted)) {
        if (this.#begun.length > 0) this.#sendBegun();
        this.#isPassing = false;
        passed++;
        at = end;
        continue;
      }
      this.#pass(bytes, from, at, passed);
      const mayGoOn = this.#events.start(this.#complete(bytes.subarray(at, end)));
      passed = 0;
      from = end;
      at = end;
      if (mayGoOn && !this.#isRaw) continue;
      if (end < bytes.length) this.#putBack(bytes.subarray(end));
      return;
    }
    this.#pass(bytes, from, at, passed);
  }

  #pass(bytes: Buffer, from: number, to: number, requests: number): void {
    if (to > from) this.#events.send(to - from === bytes.length ? bytes : bytes.subarray(from, to));
    if (requests > 0) this.#events.passed(requests);
  }

  /** Sends the beginning of a request on, unless its arguments matter or its name is not known yet. */
  #keepRest(rest: Buffer, readsAll: boolean): void {
    const isPlain = !readsAll && this.#frames.hasName && !this.#frames.isNoted;
    if (!this.#isPassing && !isPlain) {
      this.#begun.push(rest);
      return;
    }
    this.#sendBegun();
    this.#isPassing = true;
    this.#events.send(rest);
  }

  #sendBegun(): void {
    for (const part of this.#begun) this.#events.send(part);
    this.#begun = [];
  }

  #complete(end: Buffer): Buffer {
    if (this.#begun.length === 0) return end;
    const frame = Buffer.concat([...this.#begun, end]);
    this.#begun = [];
    return frame;
  }

  #putBack(rest: Buffer): void {
    this.#waiting.unshift(rest);
    this.#waitingBytes += rest.length;
  }

  #passRaw(rest: Buffer): void {
    this.#isRaw = true;
    this.#sendBegun();
    this.#events.send(rest);
  }
}
