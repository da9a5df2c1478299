/**
 * Plays the scenes of some workloads again and again. Their pace is their own, so a load with a low rate still meets every situation.
 *
 * @module
 */
import { LoadRandom } from '../../base/load-random.js';
import type { Operation } from '../history/history.js';
import { SCENES, type SceneEntry } from './all-scenes.js';
import { type Connect, ConnectionPool } from './connection-pool.js';
import { Pacer } from './pacer.js';
import { Probe, type ProbeSite } from './probe.js';

export interface ProbeOptions extends Omit<ProbeSite, 'pool' | 'isStopping'> {
  readonly seed: number;
  /** Prefix of every key and channel. */
  readonly prefix: string;
  readonly connect: Connect;
  /** Timeout of the load's clients. */
  readonly timeoutMs: number;
  /** Mean pause between two probes of a scene. */
  readonly pauseMs?: number | undefined;
  /** Whether fewer probes start while the store is slow, so that they do not crowd out the load. */
  readonly yields?: boolean;
  /** Gets the calls of a probe when it has ended. */
  readonly record: (operation: Operation) => void;
}

const DEFAULT_PAUSE_MS = 100;
/** Longer than the usual `rpc_timeout`, so that a probe sees what the node says about a call that has failed. */
const MIN_TIMEOUT_MS = 6_000;
/** Time for the last probes to finish. Their connections then close. */
const GRACE_MS = 2_000;
const STEP_MS = 50;
/** Keeps the random numbers apart from those of the load's clients. */
const FIRST_STREAM = 0x4000_0000;

export class ProbeRunner {
  /** The keys that their probes could not delete for certain. */
  readonly leftKeys: string[] = [];
  readonly #options: ProbeOptions;
  readonly #site: ProbeSite;
  readonly #loops: Promise<unknown>;
  readonly #pacer: Pacer | null;
  #running = 0;
  #isStopping = false;

  /** Starts the probes. */
  constructor(options: ProbeOptions) {
    const { nodes, store, sleep, nowNs, workloads } = options;
    const pool = new ConnectionPool(options.connect, Math.max(MIN_TIMEOUT_MS, options.timeoutMs));
    this.#options = options;
    this.#site = { nodes, store, workloads, sleep, nowNs, pool, isStopping: () => this.#isStopping };
    this.#pacer = options.yields === true ? new Pacer(this.#site) : null;
    const lanes = SCENES.filter(
      ({ workload, stores }) => workloads.includes(workload) && (stores?.includes(store.kind) ?? true),
    ).flatMap(entry => Array<SceneEntry>(entry.atOnce ?? 1).fill(entry));
    this.#loops = Promise.all(lanes.map((entry, lane) => this.#repeat(entry, lane)));
    // `stop` reports the error.
    this.#loops.catch(() => undefined);
  }

  /** Starts no further probe. Resolves when all calls are recorded. */
  async stop(graceMs = GRACE_MS): Promise<void> {
    this.#isStopping = true;
    for (let ms = 0; ms < graceMs && this.#running > 0; ms += STEP_MS) await this.#site.sleep(STEP_MS);
    this.#site.pool.close();
    await this.#loops;
  }

  async #repeat({ name, scene, rarity = 1 }: SceneEntry, lane: number): Promise<void> {
    const { seed, prefix, record, nowNs, pauseMs = DEFAULT_PAUSE_MS } = this.#options;
    const random = new LoadRandom(seed, FIRST_STREAM + lane);
    for (let number = 0; ; number++) {
      await this.#rest(2 * random.next() * pauseMs * (number === 0 ? 1 : rarity));
      if (this.#pacer !== null) await this.#pacer.turn();
      if (this.#isStopping) return;
      const probe = new Probe(name, `${prefix}:${name}:${lane}.${number}`, this.#site, random);
      this.#running++;
      await scene.play(probe);
      const playedNs = nowNs();
      if (await probe.end()) this.#pacer?.ended((nowNs() - playedNs) / 1e6);
      else this.leftKeys.push(...probe.storeKeys);
      for (const operation of probe.operations) record(operation);
      this.#running--;
    }
  }

  async #rest(totalMs: number): Promise<void> {
    for (let ms = 0; ms < totalMs && !this.#isStopping; ms += STEP_MS)
      await this.#site.sleep(Math.min(STEP_MS, totalMs - ms));
  }
}
