/**
 * Closes connections that have been idle for longer than the `timeout` setting. As in Redis, subscribers and blocked clients are exempt.
 * Clients that wait for a reply of this gateway are exempt too.
 *
 * @module
 */
import type { ClientState } from './client-state.ts';

const LOOK_INTERVAL_MS = 1000;

interface Client {
  readonly state: ClientState;
  readonly isServed: boolean;
  destroy(): void;
}

export class IdleClients {
  readonly #clients: ReadonlyMap<number, Client>;
  #timer: NodeJS.Timeout | null = null;

  constructor(clients: ReadonlyMap<number, Client>) {
    this.#clients = clients;
  }

  /** @param allowedSeconds 0 disables the timeout */
  setTimeout(allowedSeconds: number): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    if (allowedSeconds === 0) return;
    this.#timer = setInterval(() => this.#look(allowedSeconds * 1000), LOOK_INTERVAL_MS);
    this.#timer.unref();
  }

  #look(allowedMs: number): void {
    const nowMs = Date.now();
    for (const client of this.#clients.values()) {
      const { state } = client;
      // The idle time starts when the reply has been sent.
      if (client.isServed) state.lastCommandAtMs = nowMs;
      if (nowMs - state.lastCommandAtMs <= allowedMs) continue;
      if (!state.isListening && state.place === null) client.destroy();
    }
  }
}
