/**
 * Control of a running cluster. Every kind of cluster implements it, and the command language and the library use it.
 *
 * @module
 */

import type { EventDetail } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { ActionKind, ClusterAction, Performed } from '../common/actions/action.ts';
import type { Matrix } from '../router/matrix.ts';
import type { ClientsControl } from './clients/clients-control.ts';
import type { Transcript } from './status/transcript.ts';

export interface ClusterControl {
  readonly clients: ClientsControl;
  /** Absent if nobody watches the commands. */
  readonly transcript?: Transcript | undefined;
  /** Message for commands that change links, if the cluster has none. */
  readonly noLinks?: string;
  status(): ClusterStatus;
  /** Asks the nodes for the highest index that they have applied. Each node has `timeoutMs` to answer. Absent if the cluster cannot know more than its status. */
  appliedIndex?(timeoutMs?: number): Promise<number>;
  /** Returns the node that would get a key command without `via` now. Absent or null: only the reply names it. @throws ControlError */
  defaultNode?(): number | null;
  /** Waits a limited time for the first leader. Absent or null if there is nothing to wait for. */
  awaitFirstElection?(): Promise<void> | null;
  /** Returns the drop probabilities of all links. */
  matrix(): Matrix;
  /** Either succeeds completely, or throws a `ControlError` and changes nothing. */
  perform<Kind extends ActionKind>(action: ClusterAction<Kind>): Performed<Kind>;
  /** Adds a line to the event log. */
  note(detail: EventDetail, node?: number): void;
}
