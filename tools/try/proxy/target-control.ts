/**
 * Control of a proxy in front of an existing server. Faults of clients work as on any cluster. Faults of the server itself are refused.
 *
 * @module
 */

import type { ActionKind, ClusterAction, Performed } from '../../../src/cluster/common/actions/action.ts';
import { type AllPerformers, type Performers, performWith } from '../../../src/cluster/common/rpc/perform.ts';
import type { ClientsControl } from '../../../src/cluster/control/clients/clients-control.ts';
import type { ClusterControl } from '../../../src/cluster/control/cluster-control.ts';
import type { Transcript } from '../../../src/cluster/control/status/transcript.ts';
import type { Matrix } from '../../../src/cluster/router/matrix.ts';
import type { EventDetail } from '../../../src/contract/status/event-detail.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { checkNode, refusalText, refuse, type TargetRuntime } from './target-runtime.ts';

const NO_LINKS = 'has no links to other nodes; faults between it and its clients work: CHAOS help clients';
const noLinks = (): never => refuse(NO_LINKS);
const alone = (): never => refuse('is the only one');

const REFUSED: AllPerformers<'kill' | 'revive' | 'kv'> = {
  pause: () => refuse('cannot be paused; CHAOS clients silence has the same effect on its clients'),
  resume: () => refuse('cannot be paused'),
  clock: () => refuse('takes the clock of its machine'),
  damage: () => refuse('writes to its own disk'),
  disk: () => refuse('writes to its own disk'),
  rule: () => refuse('has no rules of Raft'),
  matrix: noLinks,
  link: noLinks,
  filter: noLinks,
  // There are no faults of links that could end.
  heal: () => undefined,
  layers: () => undefined,
  speed: () => refuse('cannot be slowed down; CHAOS clients delay has the same effect on its clients'),
  step: () => refuse('cannot be slowed down'),
  follow: () => refuse('cannot be slowed down'),
  add: alone,
  remove: alone,
  hosts: alone,
  transfer: alone,
  request: () => refuse('decides itself when to save its data; BGSAVE asks for it'),
  connection: () => refuse('has no named clients: connect a Redis client to its port'),
  debug: () => refuse('has no Raft state'),
};

export class TargetControl implements ClusterControl {
  readonly clients: ClientsControl;
  readonly noLinks = refusalText(NO_LINKS);
  readonly #runtime: TargetRuntime;
  readonly #actions: Performers;

  constructor(runtime: TargetRuntime) {
    this.#runtime = runtime;
    this.clients = runtime.clients;
    this.#actions = {
      kill: ({ node }) => {
        checkNode(node);
        return runtime.kill();
      },
      revive: ({ node }) => {
        checkNode(node);
        return runtime.revive();
      },
      kv: ({ node, args }) => {
        checkNode(node ?? 0);
        return runtime.kv(args);
      },
    };
  }

  status(): ClusterStatus {
    return this.#runtime.status();
  }

  matrix(): Matrix {
    return [[0]];
  }

  perform<Kind extends ActionKind>(action: ClusterAction<Kind>): Performed<Kind> {
    return performWith(action, this.#actions, REFUSED);
  }

  get transcript(): Transcript {
    return this.#runtime.board.transcript;
  }

  note(detail: EventDetail, node?: number): void {
    this.#runtime.board.event(node ?? null, detail);
  }
}
