/**
 * Stand-ins for the neighbours of one part of a host, so that a test can put that part into an exact situation.
 *
 * @module
 */
import type { RaftId } from '../../src/store/raft/types/ids.ts';
import type { ConfState } from '../../src/store/raft/types/snapshot.ts';

/** Some members of a type, at any depth. A method may take narrower arguments, and may return some members of its result. */
type PartOf<Whole> = unknown extends Whole
  ? Whole
  : Whole extends (...args: infer Arguments) => infer Result
    ? { method(...args: Arguments): PartOf<Result> }['method']
    : Whole extends Promise<infer Value>
      ? Promise<PartOf<Value>>
      : Whole extends string | number | boolean | Uint8Array
        ? Whole
        : { readonly [Name in keyof Whole]?: PartOf<Whole[Name]> };

/** Passes an object that has only the members which the tested code uses. The compiler checks them against the real type. */
export const stub = <Whole>(members: NoInfer<PartOf<Whole>>): Whole => members as Whole;

export const id = (number: number): RaftId => number as RaftId;

export const membership = (
  voters: readonly number[],
  more: Partial<Record<'outgoing' | 'learners', readonly number[]>> = {},
): ConfState => ({
  voters: voters.map(id),
  outgoing: more.outgoing?.map(id) ?? [],
  learners: more.learners?.map(id) ?? [],
  learnersNext: [],
  autoLeave: false,
});

type Recorder = (...args: readonly unknown[]) => void;

/** Records calls as lines such as `resendTo 2`. */
export class Calls {
  #lines: string[] = [];

  add(...words: readonly unknown[]): void {
    this.#lines.push(words.join(' '));
  }

  /** Returns an object whose methods only record their calls. */
  methods<Name extends string>(...names: readonly Name[]): Record<Name, Recorder> {
    const entries = names.map(name => [name, (...args: readonly unknown[]) => this.add(name, ...args)]);
    return Object.fromEntries(entries) as Record<Name, Recorder>;
  }

  /** Returns the calls since the last `take`, separated by semicolons. */
  take(): string {
    return this.#lines.splice(0).join('; ');
  }
}
