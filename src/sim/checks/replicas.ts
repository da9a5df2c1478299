/**
 * Checks the state machines, of which the specification says nothing: each node executes each batch once and in order, and equal indexes mean
 * equal states.
 *
 * @module
 */
import type { TraceEvent } from '../../store/node/trace/trace.ts';
import { type EntryId, Violation } from './violation.ts';

export class Replicas {
  readonly #applied = new Map<number, number>();
  readonly #executed = new Map<string, EntryId>();
  readonly #states = new Map<number, string>();
  readonly #nowMs: () => number;
  /** Number of observed events. */
  checks = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** @throws Violation */
  observe(node: number, event: TraceEvent): void {
    this.checks += 1;
    if (event.ev === 'start') this.#applied.set(node, event.snap);
    if (event.ev === 'install') this.#applied.set(node, event.index);
    if (event.ev === 'apply') this.#apply(node, event);
    if ('state' in event) this.#compare(node, event.index, event.state);
  }

  #apply(node: number, { index, term, client, seq, effect }: TraceEvent & { readonly ev: 'apply' }): void {
    const applied = this.#applied.get(node) ?? 0;
    if (index !== applied + 1)
      throw new Violation(
        'applied-out-of-order',
        this.#nowMs(),
        `n${node} applies ${index} after ${applied}`,
      );
    this.#applied.set(node, index);
    if (!effect || client === null) return;
    const batch = `${client}/${seq}`;
    const first = this.#executed.get(batch);
    if (first === undefined) this.#executed.set(batch, { index, term });
    else if (first.index !== index) {
      const message = `n${node} has executed the same request twice, in entries ${first.index} and ${index}`;
      throw new Violation('applied-twice', this.#nowMs(), message, [first, { index, term }]);
    }
  }

  #compare(node: number, index: number, state: string): void {
    const known = this.#states.get(index) ?? state;
    if (known !== state)
      throw new Violation(
        'state-differs',
        this.#nowMs(),
        `n${node} has state ${state} at ${index}, others had ${known}`,
      );
    this.#states.set(index, state);
  }
}
