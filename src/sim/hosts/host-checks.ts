/**
 * The checks of a simulation of hosts. They look at what the nodes apply, and not at what the hosts believe.
 *
 * @module
 */

import type { LinkError } from '../../cluster/hosts/link-error.ts';
import { type HostList, listedNode } from '../../store/kv/host-list.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import { hostListProblem } from '../../store/node/membership/host-list-check.ts';
import { incarnationOf, membersOf, nodeOf } from '../../store/node/peer-id.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { ConfState } from '../../store/raft/types/snapshot.ts';
import type { ViolationKind } from '../checks/violation.ts';
import { crashText } from '../checks/violation.ts';
import { JudgedDrivers } from '../judge/judged-drivers.ts';

export type HostViolationKind =
  | ViolationKind
  /** Two nodes of one cluster id have applied different entries at an index. */
  | 'two-histories'
  | 'founded-twice'
  /** Two starts of a node have the same identity, so one can get the replies of the other. */
  | 'epoch-reused'
  /** A node has begun with an empty disk under an incarnation that has run before. */
  | 'incarnation-reused'
  /** A host has stopped a node or moved its files, and no committed entry says so. */
  | 'stopped-without-entry'
  /** A node has failed, or its host has refused it, although nothing has damaged or reverted its files. */
  | 'intact-disk-refused'
  /** A host has ended a link for invalid data, although the network changes no byte. */
  | 'link-garbled'
  | 'list-invalid'
  | 'write-lost';

export class HostViolation extends Error {
  override readonly name = 'HostViolation';
  readonly kind: HostViolationKind;
  constructor(kind: HostViolationKind, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** A node as it runs on a host. */
export interface Member {
  readonly id: RaftId;
  readonly hostId: number;
  readonly address: string;
}

export class HostChecks {
  /** The first violation. */
  violation: HostViolation | null = null;
  /** The newest list that any node has applied. */
  committed: HostList | null = null;
  /** The nodes whose files were damaged or reverted. */
  readonly harmed = new Set<RaftId>();
  /** The members at the highest index that any node has applied. */
  #newest: { readonly index: number; readonly members: ReadonlySet<RaftId> } = {
    index: 0,
    members: new Set(),
  };
  #clusterId: string | null = null;
  #judged: JudgedDrivers | null = null;
  /** The specification trusts the disks, so it says nothing after a node has started on harmed files. */
  #trustsDisks = true;
  readonly #history = new Map<number, string>();
  readonly #starts = new Set<string>();
  readonly #begun = new Set<RaftId>();

  fail(kind: HostViolationKind, message: string): void {
    this.violation ??= new HostViolation(kind, message);
  }

  readonly crashed = (error: unknown): void => this.fail('crashed', crashText(error));

  entered(address: string, clusterId: string): void {
    this.#clusterId ??= clusterId;
    if (clusterId !== this.#clusterId) this.fail('founded-twice', `${address} has founded a second cluster`);
  }

  beganEmpty({ id, address }: Member): void {
    if (this.#begun.has(id))
      this.fail('incarnation-reused', `${address} starts ${nameOf(id)} without its data`);
    this.#begun.add(id);
  }

  started({ id }: Member, epoch: number): void {
    const start = `${nameOf(id)} with epoch ${epoch}`;
    if (this.#starts.has(start)) this.fail('epoch-reused', `${start} starts a second time`);
    this.#starts.add(start);
  }

  /** Lets the judge check each step of the node. Call this before its first input. */
  watch({ id }: Member, driver: NodeDriver): void {
    if (this.harmed.has(id)) this.#trustsDisks = false;
    this.#judged ??= new JudgedDrivers(driver.configuration.voters, (kind, message) => {
      if (this.#trustsDisks) this.fail(kind, message);
    });
    if (this.#trustsDisks) this.#judged.watch(driver);
  }

  refused(id: RaftId, reason: string): void {
    if (!this.harmed.has(id)) this.fail('intact-disk-refused', `${nameOf(id)} is refused: ${reason}`);
  }

  applied({ id }: Member, index: number, term: number, hash: string): void {
    const entry = `term ${term} with state ${hash}`;
    const known = this.#history.get(index) ?? entry;
    if (known !== entry)
      this.fail('two-histories', `entry ${index} is of ${known}, but ${nameOf(id)} has ${entry}`);
    this.#history.set(index, entry);
  }

  linkClosed(error: LinkError | null): void {
    if (error?.code === 'garbage' || error?.code === 'frame-too-long')
      this.fail('link-garbled', `a host has ended a link: ${error.message}`);
  }

  /** Checks the whole list of a node after an entry. */
  listed(list: HostList | null, configuration: ConfState, index: number): void {
    if (index > this.#newest.index) this.#newest = { index, members: membersOf(configuration) };
    if (list === null) return;
    const problem = hostListProblem(list, membersOf(configuration));
    if (problem !== null) this.fail('list-invalid', `version ${list.version} of the list: ${problem}`);
    if (list.version > (this.committed?.version ?? 0)) this.committed = list;
  }

  /** Called when a host stops a node or moves its files by its own decision. @param hasMoved whether it does so for a new address */
  ended({ id, hostId, address }: Member, hasMoved: boolean): void {
    const list = this.committed;
    const host = list?.hosts.find(each => each.id === hostId);
    const listed = listedNode(list, nodeOf(id));
    // A single host has no id, and no list.
    const hasLeft =
      hostId < 0 && list === null ? !this.#newest.members.has(id) : list !== null && host === undefined;
    const isOver =
      listed !== undefined &&
      (listed.isRemoved || listed.incarnation > incarnationOf(id) || (hasMoved && host?.name !== address));
    if (!hasLeft && !isOver)
      this.fail('stopped-without-entry', `${address} ends ${nameOf(id)}, which the log has as a member`);
  }
}

const nameOf = (id: RaftId): string => `node ${nodeOf(id)} (incarnation ${incarnationOf(id)})`;
