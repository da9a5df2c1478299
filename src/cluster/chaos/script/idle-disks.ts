/**
 * Finds the disk faults of a script during which the node had nothing to write. In doubt, a fault counts as a hit.
 *
 * @module
 */
import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { FaultTargets } from '../../control/handle.ts';
import type { IdleFault } from './idle-faults.ts';
import type { ScriptStep } from './run-script.ts';

/** Returns a text that changes when the node writes to its disk, or fails to. */
function signsOfWrites({ nodes, events }: ClusterStatus, index: number): string {
  const { raft, state, health } = nodes.find(({ node }) => node === index) ?? {};
  const stored = [raft?.term, raft?.vote, raft?.lastIndex, raft?.lastTerm, raft?.snapshotIndex];
  // A simulated node reports a full disk only as an event.
  const refusal = events.findLast(({ node, detail }) => node === index && detail?.code === 'disk-full');
  return JSON.stringify([...stored, state === 'faulty', health?.state === 'disk-full', refusal?.atMs]);
}

export class IdleDisks {
  /** By node: the active fault, until it hits. */
  readonly #watched = new Map<number, { readonly line: number; readonly signs: string }>();
  /** By line. */
  readonly #commands = new Map<number, string>();
  readonly #linesWithHit = new Set<number>();

  get isWatching(): boolean {
    return this.#watched.size > 0;
  }

  get idleFaults(): readonly IdleFault[] {
    return [...this.#commands]
      .filter(([line]) => !this.#linesWithHit.has(line))
      .map(([line, command]) => ({ line, command, missed: 'write' }));
  }

  /** Call this after each step that sets or removes a fault. @param status the cluster after the step */
  add({ line, command, action, result }: ScriptStep, status: ClusterStatus): void {
    this.look(status);
    if (action.kind !== 'disk' || result.kind !== 'done') return;
    for (const node of (result.data as FaultTargets | undefined)?.groups[0] ?? []) {
      this.#watched.delete(node);
      if (action.fault.kind === 'ok') continue;
      this.#commands.set(line, command);
      const hasHit = status.nodes.some(
        one => one.node === node && (one.state === 'faulty' || one.health?.state === 'disk-full'),
      );
      if (hasHit) this.#linesWithHit.add(line);
      else this.#watched.set(node, { line, signs: signsOfWrites(status, node) });
    }
  }

  look(status: ClusterStatus): void {
    for (const [node, { line, signs }] of this.#watched) {
      if (signsOfWrites(status, node) === signs) continue;
      this.#linesWithHit.add(line);
      this.#watched.delete(node);
    }
  }
}
