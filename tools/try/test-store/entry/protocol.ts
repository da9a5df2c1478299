/**
 * Messages between the thread of the test and the thread of the store. They are JSON texts, so that each side creates
 * objects of its own JavaScript realm.
 *
 * @module
 */

import type { Bug } from '../../../../src/base/text/bug.ts';
import type { ErrorCode } from '../../../../src/contract/calls/client-fault.ts';
import type { Finding } from '../../../../src/contract/calls/finding.ts';
import type { HookHold, HookNote } from '../../hook-notes.ts';
import type { Coverage } from '../../search/coverage.ts';
import type { RuleFields } from '../../verdict/rules.ts';
import type { Status, Symptom } from '../../verdict/status.ts';

/** Options with which the thread starts. */
export interface StoreSpec {
  readonly nodes: number;
  /** Port of the first node; 0: the system chooses all ports. */
  readonly port: number;
  readonly seed: number | null;
  /** Address of a server that already runs; null: the thread has a store of its own. */
  readonly target: string | null;
  /** Command line of a private real server, and the file with its first data. */
  readonly spawn: { readonly command: string; readonly dump?: string } | null;
  /** The running server whose data the store has at the start and after each reset. */
  readonly from: {
    readonly url: string;
    readonly database: number | null;
    readonly match: string | null;
  } | null;
  /** Whether `reset` empties the whole target. */
  readonly flush: boolean;
}

/** A fault for the next `times` matching commands. */
export interface Injection {
  readonly kind: 'lose-reply' | 'lose-command' | 'refuse';
  readonly command: string;
  readonly key: string | null;
  readonly times: number;
  /** Whether the connection stays open without any further reply. */
  readonly silent: boolean;
  readonly code: ErrorCode;
}

/** The file with the copies of a target's keys, and what to tell the user if the process ends while it exists. */
export interface Copies {
  readonly path: string;
  readonly hint: string;
}

/** Ports in the order of the nodes. */
export interface Started {
  readonly ports: readonly number[];
  readonly password: string | undefined;
  readonly copies?: Copies;
}

/** Holds the `nth` matching command until another connection has sent the awaited one. */
export interface Hold {
  readonly command: string;
  readonly key: string | null;
  readonly nth: number;
  readonly until: string;
  readonly untilKey: string | null;
  readonly withinMs: number;
}

/** The options of `explore` that the store needs. Null stands for the default. */
export interface ExploreSpec {
  readonly faults: readonly string[] | null;
  readonly runs: number | null;
  readonly schedule: readonly string[] | null;
  readonly accept: readonly string[];
  readonly strict: boolean;
  readonly bail: boolean;
  /** Whether the test has chosen the time limit of a run. */
  readonly hasTimeout: boolean;
}

export interface ExploreFinding extends Finding, RuleFields {
  readonly status: Status;
  /** Replays the finding. */
  readonly schedule: readonly string[];
  /** Accepts the finding. */
  readonly accept: string;
}

export interface ExploreCoverage extends Coverage {
  /** Such as `3 call sites, 14 of 14 faults tried, 2 of 2 orders. Not tried: …` */
  readonly text: string;
  /** All findings, the worst first. */
  readonly findings: readonly ExploreFinding[];
}

/** How one run of the explored function has ended. */
export type BodyEnd =
  { readonly kind: 'returned' | 'hung' } | { readonly kind: 'threw'; readonly text: string };

/** `ping`: the store wants to be asked again. `over`: the time of the run is up, or the run has ended. */
export type RunNews = 'ping' | 'over';

export interface ExploreFailure {
  /** Number of the run, from 1 on, including those without faults. */
  readonly run: number;
  readonly symptom: Symptom;
  readonly explanation: string;
  readonly schedule: readonly string[];
  /** False if the verdict is undecided. */
  readonly isProven: boolean;
}

export type ExploreState =
  /** The store is ready for the next run. Its faults may hold calls back for `heldMs` in total. */
  | { readonly kind: 'run'; readonly heldMs: number; readonly holds: readonly HookHold[] }
  /** The function failed without any fault. */
  | { readonly kind: 'broken' }
  | { readonly kind: 'passed'; readonly coverage: ExploreCoverage }
  /** No fault struck. */
  | { readonly kind: 'empty'; readonly coverage: ExploreCoverage }
  | { readonly kind: 'failed'; readonly failure: ExploreFailure; readonly coverage: ExploreCoverage };

export interface StoreApi {
  hold(hold: Hold): Promise<void>;
  beginExploring(spec: ExploreSpec): Promise<ExploreState>;
  /** The time counts from the first call in a run. */
  waitForRun(limitMs: number): Promise<RunNews>;
  endRun(end: BodyEnd, notes: readonly HookNote[]): Promise<ExploreState>;
  start(): Promise<Started>;
  reset(): Promise<void>;
  /** Does what ending the thread would not do. */
  close(): Promise<void>;
  advance(ms: number): Promise<void>;
  failover(): Promise<number>;
  inject(injection: Injection): Promise<void>;
  disconnect(): Promise<number>;
  record(): Promise<void>;
  findings(): Promise<readonly Finding[]>;
  execute(line: string): Promise<string>;
}

export interface StoreRequest {
  readonly id: number;
  readonly method: keyof StoreApi;
  readonly args: readonly unknown[];
}

export type Answer =
  | { readonly id: number; readonly value?: unknown }
  | { readonly id: number; readonly code: string; readonly message: string };

/** The store sends each of its bugs, before the answer to any call that the bug has failed. */
export type StoreMessage = Answer | { readonly found: Bug };
