/**
 * Wraps the client libraries of the test's own process while `explore` runs, with the hooks that `raftkv try` preloads.
 *
 * @module
 */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { HookHold, HookNote } from '../../hook-notes.ts';
import { entryFile } from './store-thread.ts';

export interface ClientHooks {
  /** Ends the holds of the last run, and sets those of the next. */
  arm(holds: readonly HookHold[]): void;
  /** Notes the files on the stack that has called `explore`. They are the test. */
  noteCallers(stack: string): void;
  /** Notes the call whose error the function has thrown, and the calls that still wait. */
  noteFailure(error: unknown): void;
  takeNotes(): readonly HookNote[];
  stop(): void;
}

type Watch = (modules: NodeJS.Dict<NodeJS.Module>) => ClientHooks;

/** Returns null if the hooks cannot be loaded. The coverage then says what was not searched. */
function load(): (() => ClientHooks) | null {
  try {
    const path = join(dirname(entryFile()), '../../tools/try/hooks/clients.cjs');
    const require = createRequire(path);
    const { watchLoaded } = require(path) as { watchLoaded: Watch };
    return () => watchLoaded(require.cache);
  } catch {
    return null;
  }
}

/** The hooks take the timers of Node.js while they load, before a test can replace them. */
export const watchClients = load();
