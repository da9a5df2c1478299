/**
 * The options and the result of `runScript`.
 *
 * @module
 */

export interface ScriptOptions {
  /** Runs the script in virtual time: waiting takes no time, and a seed always gives the same run. Default: false. */
  readonly simulated?: boolean;
  /** Default: the script's `seed` line; without one, 1 in virtual time, and otherwise a random number. */
  readonly seed?: number;
}

/** What `raftkv run --json` prints, and `runScript` returns. Times are milliseconds since the script began. */
export interface ScriptJson {
  readonly verdict: 'PASS' | 'FAIL' | 'UNDECIDED';
  /** Whether the verdict is PASS. */
  readonly ok: boolean;
  readonly script: string;
  readonly nodes: number;
  readonly seed: number;
  readonly simulated: boolean;
  readonly steps: number;
  /** Number of `expect` lines that held. */
  readonly expectations: number;
  readonly elapsedMs: number;
  /** The line that has ended the script. */
  readonly failure: {
    readonly line: number;
    readonly command: string;
    readonly result: { readonly text: string };
  } | null;
  /** What limits the verdict, such as a fault that never hit anything. */
  readonly notes: readonly string[];
  /** Each line that ran, with its answer. */
  readonly replies: readonly {
    readonly line: number;
    readonly command: string;
    readonly atMs: number;
    readonly elapsedMs: number;
    readonly ok: boolean;
    readonly answer: string;
  }[];
  readonly faults: readonly { readonly line: number; readonly atMs: number; readonly command: string }[];
  readonly lateReplies: readonly object[];
  readonly lastEvents: readonly unknown[];
  readonly nodesAtEnd: readonly {
    readonly node: number;
    readonly state: string;
    readonly role: string | null;
    readonly term: number | null;
    readonly lastIndex: number | null;
    readonly commit: number | null;
    readonly applied: number | null;
  }[];
  /** Command that repeats the run. */
  readonly command: string;
}
