/** @module Replaces functions of the system for one test, and gives each test a folder of its own. */
import { mkdtempSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { uvu } from 'uvu';

const undos: (() => void)[] = [];

/** Replaces a member until the test ends. Modules that import it from Node.js by name get the replacement too. */
export function patch(target: object, name: string, value: unknown): void {
  const before = Object.getOwnPropertyDescriptor(target, name);
  if (before === undefined) throw new Error(`there is no member ${name}`);
  const { enumerable = false } = before;
  Object.defineProperty(target, name, { value, enumerable, configurable: true, writable: true });
  undos.push(() => Object.defineProperty(target, name, before));
  syncBuiltinESMExports();
}

/** Calls `look` before each call of a method. The call fails if `look` throws. */
export function beforeCall(target: object, name: string, look: (...args: unknown[]) => void): void {
  const original = Reflect.get(target, name) as (...args: unknown[]) => unknown;
  patch(target, name, function (this: unknown, ...args: unknown[]) {
    look(...args);
    return original.apply(this, args);
  });
}

export const errorWith = (code: string): Error => Object.assign(new Error(code), { code });

export function failCalls(target: object, name: string, error: Error): void {
  patch(target, name, () => {
    throw error;
  });
}

export interface Interval {
  readonly fire: () => void;
  readonly ms: number;
  keepsProcess: boolean;
}

/** Returns the intervals that are set from now on and not cleared. Only the test fires them. */
export function patchIntervals(): ReadonlySet<Interval> {
  const intervals = new Set<Interval>();
  patch(globalThis, 'setInterval', (fire: () => void, ms: number) => {
    const interval = {
      fire,
      ms,
      keepsProcess: true,
      unref: (): object => Object.assign(interval, { keepsProcess: false }),
    };
    intervals.add(interval);
    return interval;
  });
  patch(globalThis, 'clearInterval', (interval: Interval) => intervals.delete(interval));
  return intervals;
}

/** `path` is a new folder in each test. The end of the test removes the folder and all patches. */
export function folderForEach(test: uvu.Test<Record<string, unknown>>): { readonly path: string } {
  const folder = { path: '' };
  test.before.each(() => {
    folder.path = mkdtempSync(join(tmpdir(), 'raftkv-'));
  });
  test.after.each(() => {
    for (const undo of undos.splice(0).reverse()) undo();
    syncBuiltinESMExports();
    rmSync(folder.path, { recursive: true, force: true });
  });
  return folder;
}
