/**
 * Waits between two runs of an explored function until its clients are back and idle. A client that is still reconnecting would start the next
 * run late, or send it the commands of the last one, and a failure of that run could not be replayed.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConnectedClient } from '../../../../src/cluster/control/clients/client-api.ts';
import type { ClientBoard } from '../../../../src/cluster/control/clients/client-board.ts';
import type { RecordedEvent } from '../../../../src/contract/calls/recorded-call.ts';

/** A client that is not back after this time connects only when it is used, as those of a pool do. */
const LONGEST_WAIT_MS = 1_000;
/** Time without a command after which the handshakes count as done. */
const QUIET_MS = 4;

const isBusy = ({ state }: ConnectedClient): boolean => state === 'busy';

export class Reconnects {
  readonly #clients: ClientBoard;
  /** Number of connections that outlast a run. */
  #expected = 0;

  constructor(clients: ClientBoard) {
    this.#clients = clients;
  }

  /** Counts the connections that were open before this run without faults, and still are. */
  count(events: readonly RecordedEvent[], before: ReadonlySet<string>): void {
    const closed = events.filter(event => event.kind === 'closed' && before.has(event.address));
    this.#expected = before.size - closed.length;
  }

  async open(): Promise<ReadonlySet<string>> {
    return new Set((await this.#clients.clients()).map(({ address }) => address));
  }

  /** @param before the connections at the start of the run that has ended */
  async wait(before: ReadonlySet<string>): Promise<void> {
    const open = await this.#clients.clients();
    if (!open.some(isBusy) && open.filter(({ address }) => before.has(address)).length >= this.#expected)
      return;
    const endMs = performance.now() + LONGEST_WAIT_MS;
    for (let last = -1; ; await sleep(QUIET_MS)) {
      const clients = await this.#clients.clients();
      const calls = clients.reduce((sum, client) => sum + client.calls, clients.length);
      if (clients.length >= this.#expected && calls === last && !clients.some(isBusy)) return;
      last = calls;
      if (performance.now() < endMs) continue;
      this.#expected = Math.min(this.#expected, clients.length);
      return;
    }
  }
}
