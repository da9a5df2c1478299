/**
 * Drains a node before a stop: the gateway finishes the work in flight, and takes no more. The node reopens if the stop does not follow.
 *
 * @module
 */
import type { NodeApi } from '../control/node-protocol.ts';
import { DRAINED_LIMIT_MS } from '../runtime/request-time-limit.ts';
import type { NodeParts } from './node-assembly.ts';
import type { NodeGateway } from './node-gateway.ts';

export class Draining {
  readonly #node: NodeParts;
  readonly #gateway: NodeGateway;
  /** The last draining. Null while the node takes work from clients. */
  #drained: Promise<readonly string[]> | null = null;
  #reopening: NodeJS.Timeout | undefined;

  constructor(node: NodeParts, gateway: NodeGateway) {
    this.#node = node;
    this.#gateway = gateway;
  }

  drain(limitMs: number, graceMs: number): Promise<readonly string[]> {
    clearTimeout(this.#reopening);
    this.#reopening = setTimeout(() => void this.reopen(), limitMs + DRAINED_LIMIT_MS).unref();
    this.#setDraining(true);
    this.#drained = this.#gateway.drain(limitMs, graceMs);
    return this.#drained;
  }

  async reopen(): Promise<void> {
    const drained = this.#drained;
    // The draining closes the port. Wait for its end, or it could close the port that was just reopened.
    await drained;
    if (
      drained === null ||
      drained !== this.#drained ||
      this.#node.isKilled() ||
      !this.#node.driver.isRunning
    )
      return;
    this.#drained = null;
    clearTimeout(this.#reopening);
    await this.#gateway.reopen().then(
      () => this.#setDraining(false),
      (error: Error) => this.#node.place.fail(error),
    );
  }

  /**
   * Stores the pops whose elements have reached no client, so that the next start puts them back.
   * @param endWork closes all connections and stops the driver at once
   */
  async storeUnresolved(endWork: () => Promise<void>): ReturnType<NodeApi['storeUnresolved']> {
    // List the unresolved pops and close the connections without an `await` in between. Otherwise a client could still receive a listed
    // element, and the next start would put that element back as a duplicate.
    const { commands, waits } = this.#gateway.unresolved();
    const closed = endWork();
    const isWritten = waits.length > 0 && this.#node.driver.keepUndelivered(waits);
    await closed;
    // The pops survive the stop only on a real disk.
    return { commands, isStored: isWritten && this.#node.place.spec.disk.kind === 'real' };
  }

  cancelReopening(): void {
    clearTimeout(this.#reopening);
  }

  #setDraining(isDraining: boolean): void {
    this.#node.driver.drain(isDraining);
    this.#node.reporter.report();
  }
}
