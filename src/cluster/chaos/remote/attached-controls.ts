/**
 * Controls faults and reads the status of a running cluster, for tests that pause and kill the nodes to which they are connected.
 *
 * @module
 */

import { type ClientConnection, connect, type NodeAddress, plain } from '../../../base/client/index.ts';
import { objectOfReply } from '../../../base/client/json-reply.ts';
import type { Access, ControlAnswer, TestControls } from '../../../contract/faults/controls.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import { faultChangeOf } from '../fault-change.ts';
import { controlAnswer } from '../harness-controls.ts';
import { isOnceOnly, rowOf, withoutTry } from '../language/command-table.ts';
import { parseQuietly } from '../local-files.ts';
import { executeRemotely, type RemoteOutcome } from './remote-command.ts';

/** Timeout after which a node counts as paused or gone, and the next one is tried. */
const SILENCE_MS = 1_000;
/** Timeout of a command that takes effect at once. */
const QUICK_MS = 5_000;
/** Timeout of a command that waits or moves data. */
const SLOW_MS = 40_000;

export class AttachedControls implements TestControls {
  readonly changeOf = faultChangeOf;
  /** The control ports of the servers come first, because they outlive the nodes. */
  readonly #addresses: readonly NodeAddress[];
  readonly #access: Access;
  readonly #closing = new AbortController();
  #current = 0;
  #watcher: ClientConnection | null = null;
  /** Set while the watcher connects, so that calls at the same time share one connection. */
  #connecting: Promise<ClientConnection | null> | null = null;

  constructor(addresses: readonly NodeAddress[], access: Access) {
    this.#addresses = addresses;
    this.#access = access;
  }

  async execute(line: string): Promise<ControlAnswer> {
    const action = parseQuietly(line);
    const row = action === null ? null : rowOf(withoutTry(action));
    const isSlow = row?.takesMs !== undefined;
    const limitMs = isSlow ? SLOW_MS : QUICK_MS;
    let last = 'no node answers';
    for (let attempt = 0; attempt < 2 * this.#addresses.length; attempt++) {
      const outcome = await this.#ask(line, limitMs);
      if (outcome?.kind === 'result') return controlAnswer(outcome.result);
      if (outcome?.kind === 'failed') return { ok: false, text: outcome.error.message };
      this.#goOn();
      if (outcome === null) continue;
      last = outcome.error.message;
      // The node that received the command probably stopped because of it. Treating this as success is safe, because removing a fault that
      // does not exist does no harm.
      if (action !== null && isOnceOnly(withoutTry(action))) return { ok: true, text: `no answer: ${last}` };
    }
    return { ok: false, text: last };
  }

  async status(): Promise<ClusterStatus | null> {
    for (let attempt = 0; attempt < this.#addresses.length; attempt++) {
      const connection = await this.#watching();
      const outcome = await connection?.execute(['RAFT', 'STATUS']);
      if (outcome?.kind === 'ok') return objectOfReply(String(plain(outcome.reply))) as ClusterStatus;
      this.#goOn();
    }
    return null;
  }

  /** Also ends the open calls. */
  close(): void {
    this.#closing.abort();
  }

  /** Returns null if the node does not reply. The line was not sent then. */
  async #ask(line: string, limitMs: number): Promise<RemoteOutcome | null> {
    const probe = await this.#connect(SILENCE_MS);
    const answer = await probe?.execute(['PING']);
    probe?.close();
    if (answer?.kind !== 'ok') return null;
    const connection = await this.#connect(limitMs);
    if (connection === null) return null;
    try {
      return await executeRemotely(connection, line);
    } finally {
      connection.close();
    }
  }

  async #watching(): Promise<ClientConnection | null> {
    if (this.#watcher !== null && !this.#watcher.closed) return this.#watcher;
    this.#connecting ??= this.#connect(SILENCE_MS).then(connection => {
      this.#connecting = null;
      this.#watcher = connection;
      return connection;
    });
    return this.#connecting;
  }

  async #connect(timeoutMs: number): Promise<ClientConnection | null> {
    const node = this.#addresses[this.#current];
    const { signal } = this.#closing;
    if (node === undefined || signal.aborted) return null;
    try {
      return await connect({ ...this.#access, ...node, timeoutMs, signal });
    } catch {
      return null;
    }
  }

  #goOn(): void {
    this.#watcher?.close();
    this.#watcher = null;
    this.#current = (this.#current + 1) % this.#addresses.length;
  }
}
