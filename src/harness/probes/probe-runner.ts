/**
 * Plays the scenes of some workloads again and again. Their pace is their own, so a load with a low rate still meets every situation.
 *
 * @module
 */

import { LoadRandom } from '../../base/load-random.ts';
import type { Operation } from '../history/history.ts';
import { conversationScenes, type SceneEntry, scenesFor } from './all-scenes.ts';
import { type Connect, ConnectionPool } from './connection-pool.ts';
import { Crowd } from './crowd.ts';
import { Pacer } from './pacer.ts';
import { Probe, type ProbeSite } from './probe.ts';
import { RACE_SCENE } from './races/check-race.ts';
import { LargeRaces } from './races/race-scenes.ts';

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
const GRACE_AFTER_INTERRUPT_MS = 300;
const STEP_MS = 50;
const UNPACED_PROBES = 3;
/** Keeps the random numbers apart from those of the load's clients. */
const FIRST_STREAM = 0x4000_0000;
const FIRST_CROWD_STREAM = 0x5000_0000;
const FIRST_RACE_STREAM = 0x6000_0000;
/** A race needs connections and time too, so one large race runs for every 8 conversations that may run at once. */
const CONVERSATIONS_PER_RACE = 8;
/** In the first pass, the round trips limit the narrow races. So this many times more of them run at once. */
const FIRST_PASS_FACTOR = 4;
/** Pause after a failure. Without it, a short outage would fail more conversations than a healthy store completes in several seconds. */
const REST_AFTER_FAILURE_MS = 500;
const CROWD_STEP_MS = 10;
/** The test stops waiting for the first pass if faults have spoiled every row for this long beyond a call's timeout. */
const PASS_PATIENCE_MS = 4_000;

export class ProbeRunner {
  /** The keys that their probes could not delete for certain. */
  readonly leftKeys: string[] = [];
  /** Null until the large races begin. */
  races: LargeRaces | null = null;
  readonly #options: ProbeOptions;
  readonly #site: ProbeSite;
  readonly #loops: Promise<unknown>;
  readonly #pacer: Pacer | null;
  #crowd: Crowd | null = null;
  /** The conversations of the crowd, and the loops of the large races. */
  readonly #tasks: Promise<void>[] = [];
  /** Set when the grace period after the end of the test is over. The running conversations then send no further command. */
  #isOverdue = false;
  /** When a large race or a drill last ended without a fault. */
  #racedAtNs = 0;
  #running = 0;
  #isStopping = false;

  /** Starts the probes. */
  constructor(options: ProbeOptions) {
    const { nodes, store, sleep, nowNs, workloads } = options;
    const pool = new ConnectionPool(options.connect, Math.max(MIN_TIMEOUT_MS, options.timeoutMs));
    this.#options = options;
    this.#site = { nodes, store, workloads, sleep, nowNs, pool, isStopping: () => this.#isStopping };
    this.#pacer = options.yields === true ? new Pacer(this.#site) : null;
    const lanes = scenesFor(workloads, store.kind).flatMap(entry =>
      Array<SceneEntry>(entry.atOnce ?? 1).fill(entry),
    );
    this.#loops = Promise.all(lanes.map((entry, lane) => this.#repeat(entry, lane)));
    // `stop` reports the error.
    this.#loops.catch(() => undefined);
  }

  /** Starts many conversations at once, until `isOver`. The last ones run on until `stop`. */
  async converse(maxAtOnce: number, isOver: () => boolean): Promise<void> {
    const { seed, prefix, workloads, store, sleep, nowNs } = this.#options;
    const entries = conversationScenes(workloads, store.kind);
    const site = { ...this.#site, isStopping: () => this.#isOverdue };
    const crowd = new Crowd(maxAtOnce);
    this.#crowd = crowd;
    for (const startNs = nowNs(); !isOver(); await sleep(CROWD_STEP_MS)) {
      while (entries.length > 0 && crowd.hasRoom((nowNs() - startNs) / 1e6)) {
        const number = crowd.enter();
        const { name, scene } = entries[number % entries.length] as SceneEntry;
        const probe = new Probe(
          name,
          `${prefix}:${name}:${number}`,
          site,
          new LoadRandom(seed, FIRST_CROWD_STREAM + number),
        );
        const played = this.#play(scene, probe).then(async writeMs => {
          if (writeMs === null) await this.#rest(REST_AFTER_FAILURE_MS);
          crowd.leave(writeMs);
        });
        this.#keep(played);
      }
    }
  }

  /** Starts large races, which run until `isOver`. After that, only the rows that have not run yet go on. */
  race(maxConversations: number, isOver: () => boolean): void {
    const { workloads, store } = this.#options;
    if (!scenesFor(workloads, store.kind).some(({ name }) => name === RACE_SCENE)) return;
    const races = new LargeRaces();
    this.races = races;
    this.#racedAtNs = this.#site.nowNs();
    const lanes = maxConversations / CONVERSATIONS_PER_RACE;
    for (let lane = 0; lane < FIRST_PASS_FACTOR * lanes; lane++)
      this.#keep(this.#repeatRaces(races, lane, () => isOver() || (lane >= lanes && !races.isInFirstPass)));
  }

  /** Waits until each race and drill has run once, so that a short test or a slow store skips none. */
  async finishPass(isInterrupted: () => boolean): Promise<void> {
    const { nowNs, sleep, pool } = this.#site;
    const hasHope = (): boolean => (nowNs() - this.#racedAtNs) / 1e6 < pool.timeoutMs + PASS_PATIENCE_MS;
    while ((this.races?.unplayed ?? 0) > 0 && hasHope() && !isInterrupted()) await sleep(STEP_MS);
  }

  /** Starts no further probe. Resolves when all calls are recorded. */
  async stop(graceMs = GRACE_MS, signal?: AbortSignal): Promise<void> {
    const { sleep, pool } = this.#site;
    this.#isStopping = true;
    const limitMs = (): number =>
      signal?.aborted === true ? Math.min(graceMs, GRACE_AFTER_INTERRUPT_MS) : graceMs;
    for (let ms = 0; ms < limitMs() && this.#running > 0; ms += STEP_MS) await sleep(STEP_MS);
    this.#isOverdue = true;
    // Only its timeout tells a command that hangs from one that the end of the test has cut off.
    const isAwaited = (): boolean =>
      graceMs > 0 && (this.#crowd?.running ?? 0) > 0 && signal?.aborted !== true;
    for (let ms = 0; ms < pool.timeoutMs && isAwaited(); ms += STEP_MS) await sleep(STEP_MS);
    pool.close();
    await Promise.all([this.#loops, ...this.#tasks]);
  }

  #keep(task: Promise<void>): void {
    // `stop` reports the error.
    task.catch(() => undefined);
    this.#tasks.push(task);
  }

  async #repeatRaces(races: LargeRaces, lane: number, isOver: () => boolean): Promise<void> {
    const { seed, prefix, nowNs } = this.#options;
    const random = new LoadRandom(seed, FIRST_RACE_STREAM + lane);
    while (!this.#isStopping) {
      const probe = new Probe(RACE_SCENE, `${prefix}:${RACE_SCENE}:${races.started}`, this.#site, random);
      const scene = isOver() ? races.nextUnplayed() : races.next();
      if (scene === null) return;
      const startNs = nowNs();
      const writeMs = await this.#play(scene, probe);
      if (!probe.hasMetFault) this.#racedAtNs = nowNs();
      if (writeMs === null || probe.hasMetFault) await this.#rest(REST_AFTER_FAILURE_MS);
      races.ended((nowNs() - startNs) / 1e6);
    }
  }

  /** Returns the duration of the probe's last write, or null if a key may remain. */
  async #play(scene: SceneEntry['scene'], probe: Probe): Promise<number | null> {
    const { record, nowNs } = this.#options;
    this.#running++;
    await scene.play(probe);
    const playedNs = nowNs();
    const writeMs = (await probe.end()) ? (nowNs() - playedNs) / 1e6 : null;
    if (writeMs === null) this.leftKeys.push(...probe.storeKeys);
    for (const operation of probe.operations) record(operation);
    this.#running--;
    return writeMs;
  }

  async #repeat({ name, scene, rarity = 1 }: SceneEntry, lane: number): Promise<void> {
    const { seed, prefix, pauseMs = DEFAULT_PAUSE_MS } = this.#options;
    const random = new LoadRandom(seed, FIRST_STREAM + lane);
    for (let number = 0; ; number++) {
      await this.#rest(2 * random.next() * pauseMs * (number === 0 ? 1 : rarity));
      // A short test must play each scene, and again if a fault has spoiled it.
      if (this.#pacer !== null && number >= UNPACED_PROBES) await this.#pacer.turn();
      if (this.#isStopping) return;
      const probe = new Probe(name, `${prefix}:${name}:${lane}.${number}`, this.#site, random);
      const writeMs = await this.#play(scene, probe);
      if (writeMs !== null) this.#pacer?.ended(writeMs);
    }
  }

  async #rest(totalMs: number): Promise<void> {
    for (let ms = 0; ms < totalMs && !this.#isStopping; ms += STEP_MS)
      await this.#site.sleep(Math.min(STEP_MS, totalMs - ms));
  }
}
