/**
 * Writes the events of the whole cluster to the trace: link faults, lines of the event log and the speed. The nodes add
 * their own events.
 *
 * @module
 */

import { setFields } from '../../contract/link-faults.ts';
import type { ClientCall } from '../../contract/status/client-call.ts';
import type { EventDetail, LoggedEvent } from '../../contract/status/event-detail.ts';
import { TraceFile } from '../common/trace-file.ts';
import { type FaultyLink, faultyLinks } from '../router/faulty-links.ts';
import type { Router } from '../router/router.ts';

/** Node number for events of the whole cluster. */
const CLUSTER = -1;

export class ClusterTrace {
  readonly #file: TraceFile;
  readonly #router: Router;
  #soon: NodeJS.Immediate | null = null;

  /**
   * @param begins true if earlier content of the file belongs to other clusters. False on one of several hosts, because
   *   the cluster may have started on another host.
   */
  constructor(path: string, router: Router, begins: boolean) {
    this.#file = new TraceFile(path);
    this.#router = router;
    if (begins) this.#add(CLUSTER, { ev: 'links', links: [], begins });
  }

  /** Records that something happened to a node: `crash`, `pause` or `resume`. */
  node(node: number, ev: string): void {
    this.#add(node, { ev });
  }

  /** Records a line of the event log. */
  told({ kind, node, text, detail }: LoggedEvent): void {
    this.#add(node ?? CLUSTER, { ev: 'told', kind, text, detail });
  }

  /** Records the start of a command. */
  command(detail: EventDetail): void {
    this.#add(CLUSTER, { ev: 'command', detail });
  }

  /** Records the start of a call, or its reply. */
  call({ id, client, node, command, reply }: ClientCall): void {
    this.#add(CLUSTER, {
      ev: 'call',
      id,
      client,
      to: node,
      command,
      outcome: reply?.outcome,
      reply: reply?.text,
    });
  }

  speed(speed: number): void {
    this.#add(CLUSTER, { ev: 'speed', speed });
  }

  /** Records that the router has dropped a message. */
  lost(id: number): void {
    this.#add(CLUSTER, { ev: 'lost', id });
  }

  /** Records messages to nodes on other hosts as delivered, because this process cannot see their arrival. */
  left(to: number, ids: readonly number[]): void {
    for (const id of ids) if (id > 0) this.#file.add(to, { ev: 'deliver', id });
    this.#file.flush();
  }

  /** Records changed link faults. All changes of one command are recorded together. */
  linksChanged(): void {
    this.#soon ??= setImmediate(() => this.#recordLinks());
  }

  close(): void {
    if (this.#soon !== null) this.#recordLinks();
    this.#file.close();
  }

  #add(node: number, fields: { readonly ev: string; readonly [field: string]: unknown }): void {
    if (this.#soon !== null) this.#recordLinks();
    this.#file.add(node, fields);
    this.#file.flush();
  }

  #recordLinks(): void {
    if (this.#soon !== null) clearImmediate(this.#soon);
    this.#soon = null;
    this.#add(CLUSTER, { ev: 'links', links: faultyLinks(this.#router).map(withoutPerfect) });
  }
}

const withoutPerfect = ({ from, to, faults }: FaultyLink) => ({ from, to, faults: setFields(faults) });
