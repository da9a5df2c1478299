/**
 * Decides whether the disks of this host's nodes can be trusted. The files of a reverted disk agree with each other, so only another host
 * can detect the revert.
 *
 * A *claim* is what a node finds on its own disk. A *sighting* is what a host remembers of a node: the node's last start, and how far the
 * node has applied the log. Hosts exchange both in their greeting, before any message of a node. A host refuses its own node if a sighting
 * contradicts the node's claim.
 *
 * For example, host A has seen node 2 apply entry 900. Host B is then reverted to an image in which the log of node 2 ends at entry 700.
 * When A greets B, B refuses node 2, because that node has forgotten entries that it has acknowledged.
 *
 * A sighting names only what was durable on that disk. So a crash or a power cut never leads to a refusal, and no node waits for a witness.
 *
 * @module
 */
import { nodeOf } from '../../store/node/peer-id.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { Disk } from '../../store/storage/disk/disk.ts';
import { isUnknownEpoch } from '../../store/storage/epochs.ts';
import { type NodeStart, needsRebuild } from './node-start.ts';
import { WitnessFile } from './witness-file.ts';

interface Sighting {
  readonly id: RaftId;
  readonly epoch: number;
  /** An applied entry is committed and durable, so the node's log never again ends before it. */
  readonly applied: number;
}

type Claim = NodeStart & Sighting;

/** What a host tells the other hosts. */
export interface Testimony {
  readonly claims: readonly Claim[];
  readonly sightings: readonly Sighting[];
}

export interface Refusal {
  readonly code: string | null;
  readonly message: string;
}

/** Records that a node has started on outdated files. Later starts on these files are refused too, even if the host that noticed it is down. */
interface Verdict {
  readonly id: RaftId;
  readonly epoch: number;
  readonly message: string;
}

interface Stored {
  readonly clusterId: string;
  readonly sightings: readonly Sighting[];
  readonly verdicts: readonly Verdict[];
}

/** A former incarnation may vote until the next one has caught up. The sightings of still older ones are dropped. */
const INCARNATIONS_KEPT = 3;

export class DiskWitness {
  readonly #clusterId: string;
  #file: WitnessFile | null;
  readonly #onRefused: (node: number, refusal: Refusal) => void;
  readonly #sightings = new Map<RaftId, Sighting>();
  /** The last sightings of each other host. */
  readonly #heard = new Map<string, readonly Sighting[]>();
  /** The starts of this host's nodes that nothing has contradicted, by node. */
  readonly #claims = new Map<number, Claim>();
  readonly #verdicts = new Map<number, Verdict>();
  readonly #refused = new Set<RaftId>();

  /** @param disk the data directory; null: the host keeps all data in memory */
  constructor(clusterId: string, disk: Disk | null, onRefused: (node: number, refusal: Refusal) => void) {
    this.#clusterId = clusterId;
    this.#file = disk === null ? null : new WitnessFile(disk);
    this.#onRefused = onRefused;
    const line = this.#file?.read();
    const stored = line ? (JSON.parse(line) as Stored) : null;
    if (stored?.clusterId !== clusterId) return;
    for (const sighting of stored.sightings) this.#sightings.set(sighting.id, sighting);
    for (const verdict of stored.verdicts) this.#verdicts.set(nodeOf(verdict.id), verdict);
  }

  /** Whether this node of this host must neither send nor receive a message. */
  isRefused(id: RaftId): boolean {
    return this.#refused.has(id);
  }

  testimony(): Testimony {
    return { claims: [...this.#claims.values()], sightings: [...this.#sightings.values()] };
  }

  /** Checks a node of this host that has opened its files. Call this before the node gets a message. */
  opened(start: NodeStart): void {
    const { id } = start;
    const claim = { applied: 0, ...start };
    // An operator may have put the right files back.
    this.#refused.delete(id);
    this.#claims.set(nodeOf(id), claim);
    const verdict = this.#verdicts.get(nodeOf(id));
    if (verdict?.id === id && !isUnknownEpoch(start, verdict.epoch))
      this.failed(id, { code: 'disk-outdated', message: verdict.message });
    this.#judge('its own host', [...this.#sightings.values()]);
    for (const [host, sightings] of this.#heard) this.#judge(`host ${host}`, sightings);
    this.recordOwn();
  }

  /** Notes how far a node of this host has applied the log. */
  applied(node: number, index: number): void {
    const claim = this.#claims.get(node);
    if (claim !== undefined && index > claim.applied) this.#claims.set(node, { ...claim, applied: index });
  }

  /** Takes the error with which a node of this host has ended. Ignores errors that a rebuild would not cure. */
  failed(id: RaftId, refusal: Refusal): void {
    if (!needsRebuild(refusal.code) || this.#refused.has(id)) return;
    const node = nodeOf(id);
    const claim = this.#claims.get(node);
    this.#claims.delete(node);
    this.#refused.add(id);
    // Only outdated files need a stored verdict. The node detects damaged files again at each start.
    if (refusal.code === 'disk-outdated' && claim?.id === id) {
      this.#verdicts.set(node, { id, epoch: claim.epoch, message: refusal.message });
      this.#store(true);
    }
    this.#onRefused(node, refusal);
  }

  /** Takes the testimony of a linked host of this cluster. */
  hear(host: string, { claims, sightings }: Testimony): void {
    this.#heard.set(host, sightings);
    this.#judge(`host ${host}`, sightings);
    this.#record([...claims, ...this.#claims.values()]);
  }

  /** Stores how far the nodes of this host have applied the log. `hear` does that too. */
  recordOwn(): void {
    this.#record([...this.#claims.values()]);
  }

  /** Makes all sightings durable. Nothing is written afterwards. */
  close(): void {
    this.recordOwn();
    this.#store(true);
    this.#file = null;
  }

  #judge(witness: string, sightings: readonly Sighting[]): void {
    for (const sighting of sightings) {
      const claim = this.#claims.get(nodeOf(sighting.id));
      if (claim?.id !== sighting.id || !contradicts(sighting, claim)) continue;
      const seen = isUnknownEpoch(claim, sighting.epoch)
        ? 'a start of this node'
        : `this node with entry ${sighting.applied}`;
      const message = `its files are out of date: ${witness} has seen ${seen}, which the files lack`;
      this.failed(claim.id, { code: 'disk-outdated', message });
    }
  }

  /** Stores the claims as sightings. Skips a claim that contradicts the stored sighting, because that sighting is the evidence of a revert. */
  #record(claims: readonly Claim[]): void {
    let hasChanged = false;
    let hasNewStart = false;
    for (const claim of claims) {
      const { id, epoch, applied } = claim;
      const known = this.#sightings.get(id);
      if (known !== undefined && contradicts(known, claim)) continue;
      if (known?.epoch === epoch && known.applied >= applied) continue;
      this.#sightings.set(id, { id, epoch, applied: Math.max(applied, known?.applied ?? 0) });
      if (known === undefined) this.#dropOldIncarnations(nodeOf(id));
      hasChanged = true;
      hasNewStart ||= known?.epoch !== epoch;
    }
    if (hasChanged) this.#store(hasNewStart);
  }

  #dropOldIncarnations(node: number): void {
    const ids = [...this.#sightings.keys()].filter(id => nodeOf(id) === node);
    for (const id of ids.slice(0, -INCARNATIONS_KEPT)) this.#sightings.delete(id);
  }

  #store(mustSync: boolean): void {
    const stored: Stored = {
      clusterId: this.#clusterId,
      sightings: [...this.#sightings.values()],
      verdicts: [...this.#verdicts.values()],
    };
    this.#file?.write(JSON.stringify(stored), mustSync);
  }
}

function contradicts({ epoch, applied }: Sighting, claim: Claim): boolean {
  if (isUnknownEpoch(claim, epoch)) return true;
  // If the sighting is of the node's current start, the entries that the node has applied since then count too. Such a sighting can be
  // ahead of the claim only if a virtual machine was reverted together with its memory.
  const stored = epoch === claim.epoch ? Math.max(claim.lastIndex, claim.applied) : claim.lastIndex;
  return applied > stored;
}
