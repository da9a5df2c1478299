/**
 * Mutants: deliberate bugs, each of which breaks one rule of the store. They show whether the simulator's checks detect the broken rule.
 *
 * The code of the store knows nothing about mutants. A mutant replaces a method of one of its classes for the duration of a run. A thread
 * therefore has only one run at a time.
 *
 * @module
 */
import { ignoreBugs } from '../../base/text/bug-log.ts';

export interface Mutant {
  readonly name: string;
  /** Describes in one sentence what a node does wrong. */
  readonly breaks: string;
  /** The source of the rule, or a known system that had this bug. */
  readonly source: string;
  /** Set if too few seeds meet the situation in which the rule matters. A directed script or a hostile schedule in `tests/sim` creates it. */
  readonly needsExactTiming?: true;
  /** Breaks the rule in this process. */
  readonly install: (patches: Patches) => void;
}

type MethodOf<T, K extends keyof T> = T[K] extends (...given: infer Given) => infer Result
  ? (this: T, ...given: Given) => Result
  : never;

/** The replaced methods, so that they can be restored. */
export class Patches {
  readonly #undo: (() => void)[] = [];

  /** Replaces a method. `replace` receives the original method and returns the new one. In both, `this` is the object. */
  method<T extends object, K extends keyof T>(
    owner: { readonly prototype: T },
    name: K,
    replace: (original: MethodOf<T, K>) => MethodOf<T, K>,
  ): void {
    this.#replace(owner.prototype, name, replace as unknown as (original: T[K]) => T[K]);
  }

  /** Like `method`, for static methods. */
  staticMethod<T extends object, K extends keyof T>(
    owner: T,
    name: K,
    replace: (original: T[K]) => T[K],
  ): void {
    this.#replace(owner, name, replace);
  }

  #replace<T extends object, K extends keyof T>(holder: T, name: K, replace: (original: T[K]) => T[K]): void {
    const original = holder[name];
    holder[name] = replace(original);
    this.#undo.push(() => {
      holder[name] = original;
    });
  }

  getter<T extends object, K extends keyof T & string>(
    owner: { readonly prototype: T },
    name: K,
    get: (self: T, original: () => T[K]) => T[K],
  ): void {
    const { prototype } = owner;
    const original = Object.getOwnPropertyDescriptor(prototype, name);
    if (original === undefined) throw new TypeError(`no getter ${name}`);
    Object.defineProperty(prototype, name, {
      configurable: true,
      get(this: T) {
        return get(this, () => original.get?.call(this) as T[K]);
      },
    });
    this.#undo.push(() => Object.defineProperty(prototype, name, original));
  }

  /** Runs `action` when the patches are undone. */
  onUndo(action: () => void): void {
    this.#undo.push(action);
  }

  /** A crash under a mutant is no bug of raftkv. */
  installMutant(mutant: Mutant): void {
    this.#undo.push(ignoreBugs());
    mutant.install(this);
  }

  undo(): void {
    for (const undo of this.#undo.splice(0).reverse()) undo();
  }

  [Symbol.dispose](): void {
    this.undo();
  }
}

/** Runs `work` with the mutant installed, and restores the store afterwards. */
export async function withMutant<T>(mutant: Mutant | null, work: () => T | Promise<T>): Promise<T> {
  using patches = new Patches();
  if (mutant !== null) patches.installMutant(mutant);
  return await work();
}
