/**
 * Executes the requests of operators on this node.
 *
 * @module
 */

import type { StateMachine } from '../../kv/state-machine.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Checkpoints } from '../apply/checkpoints.ts';
import { type ControlDone, type ControlRequest, controlFailed } from '../control.ts';
import type { ResolvedOptions } from '../driver-options.ts';
import { type HandOver, TRANSFER_ELECTIONS, type Transfer } from '../leadership/hand-over.ts';
import type { Membership } from '../membership/membership.ts';
import { RollCall } from '../membership/roll-call.ts';
import { type NodeIndex, nodeOf } from '../peer-id.ts';
import type { Snapshots } from '../snapshots/snapshots.ts';

interface Request {
  readonly request: ControlRequest;
  readonly done: ControlDone;
}

/** Maximum number of waiting requests. Further requests are rejected. */
const REQUESTS_MAX = 256;

interface Parts {
  readonly machine: StateMachine;
  readonly options: ResolvedOptions;
  readonly clock: { readonly tick: number };
  readonly raft: Raft;
  readonly snapshots: Snapshots;
  readonly membership: Membership;
  readonly transfer: Transfer;
  readonly handOver: HandOver;
  readonly checkpoints: Checkpoints;
}

export class ControlQueue {
  readonly #parts: Parts;
  #requests: Request[] = [];
  #refused: ControlDone[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  put(request: ControlRequest, done: ControlDone): void {
    if (this.#requests.length < REQUESTS_MAX) this.#requests.push({ request, done });
    else this.#refused.push(done);
  }

  work(): void {
    if (this.#refused.length + this.#requests.length > 0) this.#takeRequests();
    this.#parts.handOver.work();
  }

  #takeRequests(): void {
    for (const done of this.#refused.splice(0)) {
      done(controlFailed('refused', `more than ${REQUESTS_MAX} requests at once`));
    }
    for (const { request, done } of this.#requests.splice(0)) this.#carryOut(request, done);
  }

  abandon(why: string): void {
    const waiting = [...this.#requests.splice(0).map(({ done }) => done), ...this.#refused.splice(0)];
    for (const done of waiting) done(controlFailed('stopping', why));
    this.#parts.handOver.abandon(why);
  }

  #carryOut(request: ControlRequest, done: ControlDone): void {
    const { raft, snapshots, machine, membership, clock, options } = this.#parts;
    const needsLeader = !['snapshot', 'audit', 'campaign'].includes(request.kind);
    if (needsLeader && raft.role !== 'leader') {
      done(controlFailed('not-leader', 'only the leader can do that'));
      return;
    }
    const deadlineTick = clock.tick + options.limits.proposalTimeoutTicks;
    switch (request.kind) {
      case 'snapshot':
        snapshots.request(done, request.keepsLog);
        return;
      case 'audit':
        this.#parts.checkpoints.request(done);
        return;
      case 'campaign':
        raft.campaign();
        done({ ok: true, index: machine.lastApplied });
        return;
      case 'transfer':
        this.#transfer(request.to, done);
        return;
      case 'add':
        membership.add(request.node, request.incarnation, deadlineTick, done);
        return;
      case 'remove':
        membership.remove(request, new RollCall(this.#parts), deadlineTick, done);
        return;
      case 'retire':
        membership.retire(request, new RollCall(this.#parts), deadlineTick, done);
        return;
      case 'check-removal':
        membership.checkRemoval(request, new RollCall(this.#parts), deadlineTick, done);
        return;
      case 'check-absence':
        membership.checkAbsence(request.node, deadlineTick, done);
        return;
      case 'check-host-removal':
        membership.checkHostRemoval(request.leaving, new RollCall(this.#parts), deadlineTick, done);
        return;
      case 'hosts':
        membership.setHosts(request, deadlineTick, done);
        return;
      case 'hand-over':
        this.#parts.handOver.start(request.excluded, done);
        return;
    }
  }

  #transfer(to: NodeIndex, done: ControlDone): void {
    const { raft, machine, transfer, clock, options } = this.#parts;
    const target = raft.configuration.voters.find(id => nodeOf(id) === to);
    if (target === undefined) {
      done(controlFailed('bad-node', `node ${to} is no voter`));
    } else if (this.#parts.checkpoints.isOutvoted(target)) {
      done(controlFailed('refused', `the data of node ${to} differs from that of its peers`));
    } else if (target === raft.id) {
      done({ ok: true, index: machine.lastApplied });
    } else {
      transfer.start(target, clock.tick + TRANSFER_ELECTIONS * options.electionTicks, done);
      raft.transferLeadership(target);
    }
  }
}
