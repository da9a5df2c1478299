/**
 * Control of any cluster whose nodes this program supervises and whose messages go through its router, including
 * clusters of external programs.
 *
 * @module
 */

import type { EventDetail } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { ActionKind, ClusterAction, Performed } from '../common/actions/action.ts';
import { asControlError } from '../common/rpc/control-failure.ts';
import { type Performers, performWith } from '../common/rpc/perform.ts';
import { LinkControl } from '../router/link-control.ts';
import type { Matrix } from '../router/matrix.ts';
import type { ClientsControl } from './clients/clients-control.ts';
import type { ClusterControl } from './cluster-control.ts';
import type { Transcript } from './status/transcript.ts';

interface SupervisedCluster {
  readonly clients: ClientsControl;
  readonly router: ConstructorParameters<typeof LinkControl>[0];
  readonly supervisor: Readonly<
    Record<'kill' | 'revive' | 'pause' | 'resume', (node: number) => Promise<unknown>>
  >;
  readonly board: { readonly transcript: Transcript; event(node: number | null, detail: EventDetail): void };
  status(): ClusterStatus;
}

export abstract class SupervisedControl implements ClusterControl {
  readonly clients: ClientsControl;
  protected readonly links: LinkControl;
  /** The actions that only this kind of cluster supports, or that it performs differently. */
  protected abstract readonly actions: Performers;
  readonly #cluster: SupervisedCluster;
  readonly #shared: Performers;

  /**
   * @param checkNode throws a ControlError for a node that does not exist
   * @param others actions that clusters of this family share
   */
  constructor(cluster: SupervisedCluster, checkNode: (node: number) => void, others: Performers = {}) {
    this.#cluster = cluster;
    this.clients = cluster.clients;
    this.links = new LinkControl(cluster.router, checkNode);
    const { supervisor } = cluster;
    this.#shared = {
      ...others,
      ...linkActions(this.links),
      kill: async ({ node }) => void (await supervisor.kill(node)),
      revive: async ({ node }) => void (await asControlError(supervisor.revive(node))),
      pause: async ({ node }) => void (await supervisor.pause(node)),
      resume: async ({ node }) => void (await supervisor.resume(node)),
    };
  }

  perform<Kind extends ActionKind>(action: ClusterAction<Kind>): Performed<Kind> {
    return performWith(action, this.actions, this.#shared);
  }

  status(): ClusterStatus {
    return this.#cluster.status();
  }

  matrix(): Matrix {
    return this.links.matrix();
  }

  get transcript(): Transcript {
    return this.#cluster.board.transcript;
  }

  note(detail: EventDetail, node?: number): void {
    this.#cluster.board.event(node ?? null, detail);
  }
}

/** The actions that `SupervisedControl` performs for every kind of cluster. */
export type SupervisedAction = 'kill' | 'revive' | 'pause' | 'resume' | keyof ReturnType<typeof linkActions>;

/** Performs the actions on links. They take effect before the function returns. */
const linkActions = (links: LinkControl) =>
  ({
    matrix: ({ rows, layer }) => links.setMatrix(rows, layer),
    link: ({ from, to, faults, layer }) => links.setLink(from, to, faults, layer),
    layers: action => links.changeLayers(action),
    filter: ({ from, to, message, on }) => links.filter(from, to, message, on),
    heal: () => links.heal(),
  }) satisfies Performers;
