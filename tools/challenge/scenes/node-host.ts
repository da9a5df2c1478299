/**
 * Runs the nodes of one scene, and provides its only clock. Scenes work the same way in real and in virtual time.
 *
 * @module
 */
import type { RuleId } from './diagnosis/rules.ts';
import type { SceneLevel } from './levels.ts';

/** What a host that sees inside the nodes can report. Each violation fails the scene. */
export type Evidence =
  /** The node applied a log entry. Equal commands have equal texts. */
  | { readonly kind: 'applied'; readonly node: string; readonly index: number; readonly command: string }
  /** The node replaced its state by a snapshot that ends at this index. */
  | { readonly kind: 'installed'; readonly node: string; readonly index: number }
  /** A violation that the host has judged itself. A forbidden step in the traffic takes precedence over `rule`. */
  | { readonly kind: 'broken'; readonly node: string; readonly rule: RuleId | null; readonly text: string };

export interface HostListener {
  /** Called for each line on standard output. It may call `write`, `pause` and `resume`. */
  onOutput(node: string, line: string): void;
  /** Called for each line on standard error. */
  onLog(node: string, line: string): void;
  /** Called when a node has ended by itself. */
  onExit(node: string, text: string): void;
  /** Ends the scene as not reached. */
  onGiveUp(reason: string): void;
  onEvidence(evidence: Evidence): void;
}

export interface MachineLoad {
  /** 99th percentile of the waits for the processor. */
  readonly longWaitMs: number;
  /** Share of the time that passed in waits longer than `STALL_MS`. */
  readonly stalledShare: number;
}

/** Election timeouts begin at about 150 ms. */
export const STALL_MS = 100;
/** If long waits take less of the time, and the nodes reply quickly between them, they leave many chances for an election. */
export const BUSY_SHARE = 0.25;

export interface NodeHost {
  /** Longest time for which a scene sleeps before it looks at its condition again. */
  readonly pollMs: number;
  /** Set if the nodes are a lab with the adapter. The adapter passes each call to `Start` as a command with the call's number. */
  readonly isLab?: true;
  /** Time since the host was opened. */
  nowMs(): number;
  /** Lets time pass; a scene waits in no other way. It may return early. @returns the time that counts towards time limits */
  sleep(ms: number): Promise<number>;
  /** Starts a node, after `kill` with its files. The scene then sends `init`. */
  start(node: string): void;
  /** @param line one message, without a newline */
  write(node: string, line: string): void;
  kill(node: string): Promise<void>;
  pause(node: string): void;
  /** When the node runs again, it finds the messages that are written to it in the current turn. */
  resume(node: string): void;
  /** Whether any node has stored something that survives a restart. */
  hasFiles(): boolean;
  load(): MachineLoad;
  close(): Promise<void>;
}

export interface HostOptions {
  readonly nodes: readonly string[];
  readonly level: SceneLevel;
  /** Depends only on the seed of the challenge, the scene, its variation and the number of the attempt. */
  readonly seed: number;
  readonly listener: HostListener;
}

/** Each attempt of a scene opens a host of its own. */
export type OpenHost = (options: HostOptions) => NodeHost;
