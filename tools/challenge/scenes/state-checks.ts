/**
 * Checks the entries and snapshots that nodes apply, as far as their host reports them.
 *
 * @module
 */
import type { RuleId } from './diagnosis/rules.ts';
import type { Evidence } from './node-host.ts';

export interface Violation {
  readonly rule: RuleId | null;
  readonly text: string;
}

export class StateChecks {
  readonly #commands = new Map<number, { readonly node: string; readonly command: string }>();
  /** The last index that each node has applied since its start. */
  readonly #applied = new Map<string, number>();

  /** The highest index that any node has applied. It is 0 if the host reports none. */
  get highest(): number {
    return Math.max(0, ...this.#applied.values());
  }

  appliedBy(node: string): number {
    return this.#applied.get(node) ?? 0;
  }

  started(node: string): void {
    this.#applied.delete(node);
  }

  observe(evidence: Evidence): Violation | null {
    if (evidence.kind === 'broken') return evidence;
    const { node, index } = evidence;
    const last = this.#applied.get(node);
    this.#applied.set(node, index);
    if (evidence.kind === 'installed')
      return last === undefined || index >= last
        ? null
        : {
            rule: 'late-snapshot',
            text: `${node} went back from index ${last} to a snapshot of index ${index}`,
          };
    if (last !== undefined && index !== last + 1)
      return { rule: 'apply-in-order', text: `${node} applied index ${index} after index ${last}` };
    const first = this.#commands.get(index) ?? evidence;
    this.#commands.set(index, first);
    if (first.command === evidence.command) return null;
    const text = `${first.node} and ${node} applied different commands at index ${index}: "${first.command}" and "${evidence.command}"`;
    return { rule: null, text };
  }
}
