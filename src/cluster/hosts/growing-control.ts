/**
 * Controls a cluster of one host that may add others. It accepts no link before the first `hosts add`. The nodes keep running when it does.
 *
 * @module
 */

import type { EventDetail } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { HostList } from '../../store/kv/host-list.ts';
import type { ActionKind, ClusterAction, HostChange, Performed } from '../common/actions/action.ts';
import type { ClientsControl } from '../control/clients/clients-control.ts';
import type { ClusterControl } from '../control/cluster-control.ts';
import { otherClusterText } from '../control/status/other-clusters.ts';
import type { Transcript } from '../control/status/transcript.ts';
import type { Matrix } from '../router/matrix.ts';
import type { RuntimeControl } from '../runtime/runtime-control.ts';
import type { grow, SingleHost } from './grow.ts';
import type { HostGroup } from './host-group.ts';
import type { HostsControl } from './hosts-control.ts';
import type { HostIdentity } from './identity.ts';
import { isSecured, linksAtStart } from './single-host.ts';

type LoadGrowth = () => Promise<{ readonly grow: typeof grow }>;

export class GrowingControl implements ClusterControl {
  /** Null before the first `hosts add`. */
  group: HostGroup | null = null;
  readonly #parts: SingleHost;
  readonly #load: LoadGrowth;
  #current: RuntimeControl | HostsControl;
  #listener: { close(): Promise<void> } | null = null;
  #isOutdated = false;

  /** @param load by default loads the code only when it is needed, so that a cluster on one host starts faster */
  constructor(parts: SingleHost, load: LoadGrowth = () => import('./grow.ts')) {
    this.#load = load;
    this.#parts = parts;
    this.#current = parts.local;
  }

  get clients(): ClientsControl {
    return this.#current.clients;
  }

  appliedIndex(timeoutMs?: number): Promise<number> {
    return this.#current.appliedIndex(timeoutMs);
  }

  perform<Kind extends ActionKind>(action: ClusterAction<Kind>): Performed<Kind> {
    if (action.kind !== 'hosts' || this.group !== null) return this.#current.perform(action);
    const grown = this.#parts.local.inTurn(() => this.#changeHosts(action as unknown as HostChange));
    return grown.then(list => list ?? this.#current.perform<ActionKind>(action)) as Performed<Kind>;
  }

  status(): ClusterStatus {
    return this.#current.status();
  }

  matrix(): Matrix {
    return this.#current.matrix();
  }

  get transcript(): Transcript {
    return this.#current.transcript;
  }

  defaultNode(): number {
    return this.#current.defaultNode();
  }

  note(detail: EventDetail, node?: number): void {
    this.#current.note(detail, node);
  }

  /** Listens for hosts that have this one in their list. They exist if it has added them, and has lost or reverted its disk since. */
  async listen(): Promise<void> {
    const { runtime, placement } = this.#parts;
    const links = linksAtStart(runtime.spec);
    if (links === null || !isSecured(links)) return;
    const { listenForGreetings } = await import('./hear-greetings.ts');
    const hearing = { config: runtime.spec.config, links, asked: [], clusterId: placement.clusterId };
    this.#listener = await listenForGreetings(hearing, identity => this.#onGreeting(identity));
  }

  async stopListening(): Promise<void> {
    await this.#listener?.close();
    this.#listener = null;
  }

  #onGreeting(identity: HostIdentity): void {
    const { runtime, placement, notify } = this.#parts;
    const { host, clusterId } = identity;
    if (runtime.view.otherClusters.hear(identity, placement.clusterId))
      notify('host-problem', otherClusterText({ clusterId, hosts: [host] }));
    if (clusterId !== placement.clusterId || this.#isOutdated) return;
    this.#isOutdated = true;
    notify(
      'host-removed',
      `the data of this host is older than the addition of ${host}, so this host stops. Move its data directory away, and start it with --host and --join ${host}`,
    );
  }

  async #changeHosts(change: HostChange): Promise<HostList | null> {
    // An earlier command may have added a host meanwhile.
    if (this.group !== null) return null;
    using _growth = this.#parts.runtime.rules.beginGrowth();
    return await (await this.#load()).grow(this.#parts, change, {
      stopListening: () => this.stopListening(),
      listen: () => this.listen(),
      onGrown: (group, control) => {
        this.group = group;
        this.#current = control;
      },
    });
  }
}
