/**
 * Holds the loaded scripts and the runner that executes them.
 *
 * @module
 */
import type { Edition } from '../../lua/machine.ts';
import { LoadedScripts } from './loaded-scripts.ts';
import { ScriptRunner } from './script-runner.ts';

export class ScriptHome {
  readonly loaded = new LoadedScripts();
  #runner: ScriptRunner | null = null;
  #legacyRunner: ScriptRunner | null = null;

  /** Frees the compiled scripts. They are only a cache, so an undo need not restore them. */
  forgetScripts(): void {
    this.#runner?.forgetScripts();
  }

  /** Like `forgetScripts`, for libraries. */
  forgetLibraries(): void {
    this.#runner?.forgetLibraries();
  }

  /** A runner is created when its first script arrives. Legacy runs leave state in their runner, so no other script may use that one. */
  runner(edition: Edition): ScriptRunner {
    if (edition === 'legacy') {
      this.#legacyRunner ??= new ScriptRunner(edition);
      return this.#legacyRunner;
    }
    // Compiled scripts belong to their edition.
    if (this.#runner?.machine.edition !== edition) this.#runner = new ScriptRunner(edition);
    return this.#runner;
  }
}
