/**
 * Replaces the operating system for the duration of one synchronous action.
 *
 * @module
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

export const systemError = (code: string): Error => Object.assign(new Error(`${code}: failed`), { code });

/** Returns a function that fails as a system call does. */
export const failing = (code: string) => (): never => {
  throw systemError(code);
};

/** Runs `action` while `target` has other members. */
export function withMembers<Result>(target: object, members: object, action: () => Result): Result {
  const originals = Object.keys(members).map(name => ({
    name,
    old: Object.getOwnPropertyDescriptor(target, name),
  }));
  for (const [name, value] of Object.entries(members)) Object.defineProperty(target, name, { value });
  syncBuiltinESMExports();
  try {
    return action();
  } finally {
    for (const { name, old } of originals) if (old !== undefined) Object.defineProperty(target, name, old);
    syncBuiltinESMExports();
  }
}

/** Runs `action` while `node:fs` has other functions. */
export const withFs = <Result>(functions: object, action: () => Result): Result =>
  withMembers(fs, functions, action);

export const onPlatform = <Result>(
  platform: NodeJS.Platform,
  functions: object,
  action: () => Result,
): Result => withMembers(process, { platform }, () => withFs(functions, action));
