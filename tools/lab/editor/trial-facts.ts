/**
 * Describes a run in the editor to the page. The page itself does not load the code that runs it.
 *
 * @module
 */
export const NODES = 5;
/** Duration of the load, in virtual time. */
export const LOAD_MS = 10_000;
/** The chosen links are cut from then until the load ends, as in a challenge. A later request would hide that a node never retries. */
export const CUT_MS = 2_000;

export interface SentMessage {
  readonly atMs: number;
  readonly src: string;
  readonly dest: string;
  readonly body: string;
}

export interface TrialResult {
  readonly isGood: boolean;
  /** One sentence that describes the problem. */
  readonly verdict: string;
  /** Line of the program that the verdict is about, or null. */
  readonly line: number | null;
  /** The calls that prove the verdict, and further faults. */
  readonly evidence: readonly string[];
  /** Violations of the protocol. */
  readonly mistakes: readonly string[];
  readonly logs: readonly string[];
  /** First messages between nodes, and between nodes and services. */
  readonly messages: readonly SentMessage[];
  readonly facts: string;
}
