/**
 * Records the calls that one part of a node makes to its neighbours, with their arguments.
 *
 * @module
 */
import type { ControlDone } from '../../../../src/store/node/control.js';

type Call = readonly [name: string, ...args: unknown[]];

export class CallRecorder {
  readonly #calls: Call[] = [];
  readonly #restorers: (() => void)[] = [];

  add(name: string, ...args: readonly unknown[]): void {
    this.#calls.push([name, ...args]);
  }

  /** Returns an object whose methods only record their calls, under names such as `raft.tick`. */
  part(part: string, ...methods: readonly string[]): Record<string, (...args: readonly unknown[]) => void> {
    return Object.fromEntries(
      methods.map(name => [name, (...args: readonly unknown[]) => this.add(`${part}.${name}`, ...args)]),
    );
  }

  /** Returns a callback that records the result of an operator's request: `ok` with the index, or the code. */
  done(name = 'done'): ControlDone {
    return result => (result.ok ? this.add(name, 'ok', result.index) : this.add(name, result.code));
  }

  /** Records the calls of real methods until `restore`. `target` is an object or a prototype. */
  watch(part: string, target: object, ...methods: readonly string[]): void {
    const add = this.add.bind(this);
    for (const name of methods) {
      const method = Reflect.get(target, name) as (...args: readonly unknown[]) => unknown;
      this.replace(target, name, function (this: unknown, ...args: readonly unknown[]) {
        add(`${part}.${name}`, ...args);
        return method.apply(this, [...args]);
      });
    }
  }

  /** Replaces a method, or the value of a getter, until `restore`. */
  replace(target: object, name: string, value: unknown): void {
    const before = Object.getOwnPropertyDescriptor(target, name);
    Object.defineProperty(target, name, { value, configurable: true, writable: true });
    this.#restorers.push(() => {
      if (before === undefined) Reflect.deleteProperty(target, name);
      else Object.defineProperty(target, name, before);
    });
  }

  /** Undoes each `watch` and `replace`, and forgets the calls. */
  restore(): void {
    for (const restore of this.#restorers.splice(0).reverse()) restore();
    this.take();
  }

  /** Returns the calls since the last `take` or `takeNames`. */
  take(): readonly Call[] {
    return this.#calls.splice(0);
  }

  takeNames(): readonly string[] {
    return this.take().map(([name]) => name);
  }
}
