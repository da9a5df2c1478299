/**
 * How a series runs a chaos script. The cluster has the runner, and the harness adds the load and the measurement.
 *
 * @module
 */

export interface ScriptHooks {
  readonly signal: AbortSignal;
  readonly sleep: (ms: number) => Promise<void>;
  /** Called before the command on this line. Resolves with false if the runner must skip the command. */
  readonly before: (line: number) => Promise<boolean>;
  /** Called after the command. `ok` is also false for a failure after `try`. */
  readonly after: (line: number, ok: boolean) => Promise<void>;
}

export interface ScriptEnd {
  /** Null if every line has passed. */
  readonly failure: {
    readonly reason: string;
    readonly isUndecided: boolean;
    /** The faults so far, the last events and the table of nodes, as lines of text. */
    readonly explanation: readonly string[];
  } | null;
  /** What limits the verdict, such as a fault that never hit anything. */
  readonly notes: readonly string[];
}

export type ScriptRunner = (
  script: { readonly path: string; readonly text: string },
  hooks: ScriptHooks,
) => Promise<ScriptEnd>;
