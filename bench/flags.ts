/**
 * The options of every benchmark.
 *
 * @module
 */
import type { PeerName } from './peers/peer.ts';
import type { Targets } from './targets.ts';

export type LoadKind = readonly [command: 'set' | 'get', pipeline: number];

export interface BenchFlags {
  /** Loads that the clients run, one after the other. */
  readonly loads: readonly LoadKind[];
  /** The first of the ports to use. */
  readonly port: number;
  readonly connections: number;
  /** Duration of one measurement. */
  readonly durationMs: number;
  /** Number of interleaved repetitions, if the benchmark has any. */
  readonly rounds: number;
  readonly json: boolean;
  /** Whether to write the table into the README. */
  readonly readme: boolean;
  /** Whether to run a shorter version of the benchmark, if there is one. */
  readonly quick: boolean;
  /** Output folder of another build of this project to compare with. */
  readonly build: string | null;
  /** For the failover benchmark: whether a client writes at the leader until the leader is killed. */
  readonly writer: boolean;
  /** Arguments after the name of the mode, such as a commit or settings. */
  readonly names: readonly string[];
  /** Slowdown that `compare` accepts, as a fraction. */
  readonly lossAllowed: number;
  /** Whether the user set `rounds` and `durationMs`, instead of the defaults. */
  readonly roundsGiven: boolean;
  readonly secondsGiven: boolean;
  /** Other stores to measure if they are installed. */
  readonly against: readonly PeerName[];
  /** Largest number of keys for the growth benchmark. */
  readonly maxKeys: number;
  /** Duration of the soak test. */
  readonly minutes: number;
  /** Operations per second of the soak test. */
  readonly rate: number;
  /** The performance targets that were measured so far. */
  readonly targets: Targets;
}
