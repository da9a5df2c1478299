/**
 * Controls the clients of a cluster with several hosts, from any of these hosts. The faults are the same on all hosts,
 * but each host counts the hits separately.
 *
 * @module
 */

import { noteBug } from '../../base/text/bug-log.ts';
import type { ClientFault, ClientFaultRequest, ClientPattern } from '../../contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../contract/calls/recorded-call.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { ClientsStatus } from '../control/clients/client-api.ts';
import type { ClientBoard } from '../control/clients/client-board.ts';
import type { ClientsControl } from '../control/clients/clients-control.ts';
import type { HostGroup } from './host-group.ts';
import type { ClientOperation } from './serve-operation.ts';

const TIME_LIMIT_MS = 10_000;
/** Range of connection numbers per host, so that the numbers of different hosts do not overlap. */
const NUMBERS_A_HOST = 1_000_000_000;

export class HostClients implements ClientsControl {
  readonly #local: ClientBoard;
  readonly #group: HostGroup;

  constructor(local: ClientBoard, group: HostGroup) {
    this.#local = local;
    this.#group = group;
  }

  async add(request: ClientFaultRequest): Promise<ClientFault> {
    const added: ClientFault[] = [];
    const list = this.#local.faults;
    // After a conflict the change runs again, but the newer table may have the fault already.
    await this.#everywhere(() => {
      const own = JSON.stringify(added.at(-1));
      if (!list.faults.some(fault => JSON.stringify(fault) === own)) added.push(list.add(request));
    });
    const fault = added.at(-1);
    if (fault === undefined) throw new ControlError('refused', 'the fault was not set');
    return fault;
  }

  heal(fault?: number): Promise<void> {
    return this.#everywhere(() => this.#local.faults.heal(fault));
  }

  async disconnect(which: ClientPattern): Promise<number> {
    const counts = await this.#elsewhere<number>('clients-disconnect', which);
    return counts.reduce((sum, count) => sum + count, await this.#local.disconnect(which));
  }

  async status(): Promise<ClientsStatus> {
    const own = await this.#local.status();
    const all = [own, ...(await this.#elsewhere<ClientsStatus>('clients'))];
    const hitsOf = (id: number): number =>
      all
        .flatMap(({ faults }) => faults.filter(fault => fault.id === id))
        .reduce((sum, { hits }) => sum + hits, 0);
    return {
      clients: all.flatMap(({ clients }) => clients),
      faults: own.faults.map(fault => ({ ...fault, hits: hitsOf(fault.id) })),
    };
  }

  async record(): Promise<void> {
    await this.#elsewhere('clients-record');
    await this.#local.record();
  }

  async calls(): Promise<readonly RecordedEvent[]> {
    const records = [
      await this.#local.calls(),
      ...(await Promise.all(this.#group.reached.map(host => this.#callsOf(host)))),
    ];
    const events = records.flatMap((record, host) =>
      record.map(event => ({ ...event, connection: event.connection + host * NUMBERS_A_HOST })),
    );
    return events.sort((one, other) => one.atMs - other.atMs);
  }

  watchWrites(isOn: boolean): void {
    this.#local.watchWrites(isOn);
    // A host that misses this request says so in its reply to `writesOf`.
    this.#elsewhere('clients-watch-writes', this.#group.self, isOn).catch(noteBug);
  }

  async writesOf(keys: readonly string[]): Promise<readonly number[] | null> {
    const others = await this.#elsewhere<readonly number[] | null>('clients-writes', keys).catch(error => {
      noteBug(error);
      return [null];
    });
    const all = [await this.#local.writesOf(keys), ...others];
    if (all.includes(null)) return null;
    return keys.map((_, at) => all.reduce((sum, counts) => sum + (counts?.[at] ?? 0), 0));
  }

  hasWrites(): boolean {
    return this.#local.hasWrites();
  }

  countWrite(words: readonly string[]): void {
    this.#local.countWrite(words);
  }

  async #callsOf(host: string): Promise<readonly RecordedEvent[]> {
    const events: RecordedEvent[] = [];
    for (;;) {
      const more = await this.#ask<readonly RecordedEvent[]>(host, 'clients-calls', events.length);
      if (more.length === 0) return events;
      events.push(...more);
    }
  }

  async #everywhere(change: () => void): Promise<void> {
    try {
      await this.#group.changeFaults(change);
    } finally {
      await this.#local.spread();
    }
  }

  /** Runs an operation on all other reachable hosts. */
  #elsewhere<Answer>(operation: ClientOperation, ...args: readonly unknown[]): Promise<readonly Answer[]> {
    return Promise.all(this.#group.reached.map(host => this.#ask<Answer>(host, operation, ...args)));
  }

  async #ask<Answer>(host: string, operation: ClientOperation, ...args: readonly unknown[]): Promise<Answer> {
    return (await this.#group.callHost(host, operation, args, TIME_LIMIT_MS)) as Answer;
  }
}
