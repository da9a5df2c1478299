/**
 * Plays scenes, and decides how each one ended.
 *
 * A scene fails only on evidence that no delay explains: replies that are not linearizable, an impossible state, a node that exits, or a step
 * that the traffic proves to be forbidden. The exception is a stall. It must happen twice, while the nodes had the processor. A
 * request that gets no reply in `no-faults` has five attempts, and one reply in time passes the scene.
 *
 * @module
 */
import { deriveSeed } from '../../../src/base/random.ts';
import { sideBySide } from '../challenge/side-by-side.ts';
import { type Attempt, attempt } from './attempt.ts';
import { withoutCas } from './catalog/client-scenes.ts';
import type { MissedVariation, SceneResult } from './challenge-result.ts';
import { type Diagnosis, diagnose } from './diagnosis/diagnose.ts';
import { contradictionIn } from './diagnosis/proof.ts';
import type { Knowledge } from './director.ts';
import type { SceneLevel } from './levels.ts';
import type { OpenHost } from './node-host.ts';
import type { Scene, Variation } from './scene.ts';
import { INTERRUPTED } from './scene-cluster.ts';
import { Stalled } from './scene-end.ts';
import { NO_FAULTS } from './scenes.ts';

export interface PlayOptions {
  readonly openHost: OpenHost;
  readonly scenes: readonly Scene[];
  /** Number of scenes that run at the same time. */
  readonly jobs: number;
  readonly seed: number;
  readonly startTimeoutMs: number;
  readonly signal: AbortSignal;
  /** Levels whose feature the program is known to lack, each with the reason. Their scenes are not played. */
  readonly notApplicable?: Readonly<Partial<Record<SceneLevel, string>>>;
  /** In virtual time, a scene that is not reached gets more attempts, each with another seed. */
  readonly isVirtual?: boolean;
  /** Called once for each scene, as soon as its result is final. */
  readonly onResult?: (result: SceneResult) => void;
}

/** A scene mostly waits for election timeouts, so several fit on one processor. */
export const DEFAULT_JOBS = 4;
/** Numbers of the attempts of a scene. Those that are still open at the end get more, with fewer scenes beside them. */
const ATTEMPTS = { first: [0, 1, 2], later: [3, 4], laterVirtual: [3, 4, 5, 6, 7, 8, 9, 10, 11] } as const;

/** Whether each further play of a failed `no-faults` has small values. A race would hardly pass and fail in just this order. */
const VALUE_TRIALS = [true, false, true, false, true];
const ONLY_LARGE_VALUES =
  'Only large values break the program: the scene fails with nine digits, and passes with five. The other scenes get small values.';

/** The last attempt of a scene or variation, and its judgement. */
interface Judged {
  readonly last: Attempt;
  /** Null unless it failed. */
  readonly diagnosis: Diagnosis | null;
}

/** @throws OwnNodeError if the program does not start */
export const playScenes = (options: PlayOptions): Promise<readonly SceneResult[]> =>
  new Performance(options).play();

class Performance {
  readonly #options: PlayOptions;
  readonly #results = new Map<string, SceneResult>();
  /** The scenes that have started. A scene waits for those that it needs. */
  readonly #started = new Map<string, Promise<void>>();
  /** Scenes that another attempt may still reach. */
  readonly #open = new Set<Scene>();
  /** What each scene has found out. Scenes that run side by side share nothing, or the speed of the machine would decide their course. */
  readonly #knowledge = new Map<string, Knowledge>();
  #isFirstAttempt = true;
  #hasBegun = false;
  #hasSmallValues = false;

  constructor(options: PlayOptions) {
    this.#options = options;
  }

  async play(): Promise<readonly SceneResult[]> {
    const { scenes, jobs, notApplicable = {} } = this.#options;
    for (const scene of scenes) {
      const reason = notApplicable[scene.level];
      if (reason !== undefined) this.#finish({ ...notPlayed(scene, reason), isApplicable: false });
    }
    const [first, ...others] = scenes.filter(({ name }) => !this.#results.has(name));
    // The first scene runs alone. If the program does not work without faults, the others would only take time.
    if (first !== undefined) await this.#playScene(first, ATTEMPTS.first);
    const works =
      this.#hasBegun && (first === undefined || others.length === 0 || (await this.#writesAndReads(first)));
    if (works) await this.#playAll(others, jobs, ATTEMPTS.first);
    const hasFailed = [...this.#results.values()].some(({ status }) => status === 'failed');
    const open = scenes.filter(scene => this.#open.has(scene));
    // Each part of a lab needs its own verdict, also if another part has failed.
    if (works && this.#options.isVirtual) await this.#playAll(open, jobs, ATTEMPTS.laterVirtual);
    else if (works && !hasFailed) await this.#playAll(open, Math.ceil(jobs / 2), ATTEMPTS.later);
    const obstacle = hasFailed
      ? 'the program does not work without faults'
      : `${first?.name} was not reached`;
    const reason = this.#options.signal.aborted ? INTERRUPTED : obstacle;
    return scenes.map(scene => {
      const known = this.#results.get(scene.name);
      const result = known ?? notPlayed(scene, reason);
      if (known === undefined || this.#open.has(scene)) this.#finish(result);
      return result;
    });
  }

  /** Returns false if the scene is `no-faults` and has failed, unless it fails only with a cas or with large values. */
  async #writesAndReads(scene: Scene): Promise<boolean> {
    const failure = this.#results.get(NO_FAULTS)?.failure;
    if (failure == null || this.#hasSmallValues) return true;
    if (!failure.recording.calls.some(({ request }) => request.type === 'cas')) return false;
    const { last, diagnosis } = await this.#repeat(scene, withoutCas, ATTEMPTS.first);
    return diagnosis === null && last.end?.code !== 'stalled';
  }

  /** Names large values as the cause if `no-faults` fails only with them. All later scenes then get small ones. */
  async #withSmallValues(scene: Scene, judged: Judged): Promise<Judged> {
    const { last, diagnosis } = judged;
    if (scene.name !== NO_FAULTS || last.isLab || diagnosis === null) return judged;
    const isExplained = diagnosis.rule !== null && diagnosis.rule !== 'state-machine';
    // A program that returns an older value has kept that value well.
    if (isExplained || contradictionIn(last.recording)?.found !== undefined) return judged;
    for (const [trial, areSmall] of VALUE_TRIALS.entries()) {
      const again = await this.#repeat(
        scene,
        { ...scene, name: `values ${trial}` },
        ATTEMPTS.later,
        areSmall,
      );
      const hasPassed = again.diagnosis === null && again.last.end === null;
      if (hasPassed !== areSmall) return judged;
    }
    this.#hasSmallValues = true;
    const progress = [...(diagnosis.progress ?? []), ONLY_LARGE_VALUES];
    return { last, diagnosis: { ...diagnosis, rule: 'large-values', alsoFits: [], progress } };
  }

  #playAll(scenes: readonly Scene[], jobs: number, attempts: readonly number[]): Promise<void> {
    // Scenes that wait for others come last, so that they do not occupy a job for long.
    const sorted = scenes.toSorted((one, other) => Number('needs' in one) - Number('needs' in other));
    return sideBySide(sorted, jobs, scene => {
      const playing = this.#playScene(scene, attempts);
      this.#started.set(scene.name, playing);
      return playing;
    });
  }

  #finish(result: SceneResult): void {
    this.#results.set(result.name, result);
    this.#options.onResult?.(result);
  }

  async #playScene(scene: Scene, attempts: readonly number[]): Promise<void> {
    const obstacle = await this.#obstacleOf(scene);
    if (this.#options.signal.aborted) return;
    this.#open.delete(scene);
    if (obstacle !== null) return this.#finish({ ...notPlayed(scene, obstacle), isApplicable: false });
    const judged = await this.#withSmallValues(scene, await this.#repeat(scene, scene, attempts));
    const isCut = judged.last.end?.message === INTERRUPTED && judged.diagnosis === null;
    const result = (isCut ? this.#results.get(scene.name) : undefined) ?? resultOf(scene, judged);
    if (result.status === 'passed') return this.#finish(await this.#playVariations(scene, result));
    const { last, diagnosis } = judged;
    const canBeLuck = last.end?.code === 'not-reached' || (last.end?.code === 'stalled' && last.wasBusy);
    if (diagnosis !== null || !canBeLuck) return this.#finish(result);
    this.#open.add(scene);
    this.#results.set(scene.name, result);
  }

  /** Returns why a scene is left out, or null. */
  async #obstacleOf({ needs = [] }: Scene): Promise<string | null> {
    for (const name of needs) {
      await this.#started.get(name);
      const needed = this.#results.get(name);
      if (needed?.status === 'failed') return `it builds on ${name}, which failed`;
      if (needed?.isApplicable === false) return needed.reason;
    }
    return null;
  }

  async #playVariations(scene: Scene, passed: SceneResult): Promise<SceneResult> {
    const missedVariations: MissedVariation[] = [];
    for (const variation of scene.variations ?? []) {
      const result = resultOf(scene, await this.#repeat(scene, variation, ATTEMPTS.first));
      if (result.status === 'passed') continue;
      if (result.status === 'failed') return { ...result, variation: variation.name };
      if (this.#options.signal.aborted) return { ...result, isApplicable: true };
      missedVariations.push({ name: variation.name, reason: result.reason ?? '' });
    }
    return { ...passed, missedVariations };
  }

  /** A scene begins with the knowledge of those that it needs, which have ended by then. */
  #knowledgeOf({ name, needs = [] }: Scene): Knowledge {
    const knowledge = this.#knowledge.get(name) ?? { writesForSnapshot: null };
    for (const needed of needs)
      knowledge.writesForSnapshot ??= this.#knowledge.get(needed)?.writesForSnapshot ?? null;
    this.#knowledge.set(name, knowledge);
    return knowledge;
  }

  /** Plays until an attempt decides, or until another one would not help. */
  async #repeat(
    scene: Scene,
    { name, play }: Variation,
    planned: readonly number[],
    hasSmallValues = this.#hasSmallValues,
  ): Promise<Judged> {
    const { level, nodes = 5 } = scene;
    const isFaultless = scene.name === NO_FAULTS;
    let numbers = planned;
    let stalls = 0;
    let earlier: Judged | null = null;
    /** The failure from a request without a reply. It counts if no later attempt passes. */
    let stuck: Judged | null = null;
    for (let at = 0; ; at++) {
      const parts = Array.from(`${scene.name}/${name}/${numbers[at]}`, letter => letter.charCodeAt(0));
      const seed = parts.reduce(deriveSeed, this.#options.seed);
      const [knowledge, mustStart] = [this.#knowledgeOf(scene), this.#isFirstAttempt];
      this.#isFirstAttempt = false;
      const last = await attempt(play, {
        ...this.#options,
        level,
        nodes,
        seed,
        knowledge,
        mustStart,
        isFaultless,
        hasSmallValues,
      });
      const { end, wasBusy, recording } = last;
      this.#hasBegun ||= recording.faultsFrom !== null;
      const isStall = recording.harm?.kind === 'stall';
      const isDoubtful = isStall && (wasBusy || ++stalls < 2);
      const found = diagnose(recording);
      // A variation may ask more than a slow, correct program can do in time. Its stall counts only with a step that explains it.
      if (isStall && play !== scene.play && !isFaultless && found?.step === null)
        return { last, diagnosis: null };
      const isStuck = isStall && end instanceof Stalled && end.stall.isOfOneRequest === true;
      if (isStuck && numbers === ATTEMPTS.first) numbers = [...ATTEMPTS.first, ...ATTEMPTS.later];
      if (isStuck && !isDoubtful) stuck = { last, diagnosis: found };
      const diagnosis = isDoubtful || isStuck ? diagnose({ ...recording, harm: null }) : found;
      const judged = { last, diagnosis };
      if (diagnosis !== null || (end?.code !== 'not-reached' && end?.code !== 'stalled')) return judged;
      // An interruption must not replace the known reason.
      if (this.#options.signal.aborted) return earlier ?? judged;
      if (at === numbers.length - 1) return stuck ?? judged;
      earlier = judged;
    }
  }
}

const notPlayed = ({ name, level, tests }: Scene, reason: string): SceneResult => ({
  ...{ name, level, tests, reason, status: 'not reached', isApplicable: true, isPlayed: false },
  ...{ variation: null, missedVariations: [], story: [], log: [], failure: null },
});

function resultOf(scene: Scene, { last, diagnosis }: Judged): SceneResult {
  const { end, wasBusy, recording, log } = last;
  const story = recording.story.map(({ atMs, text }) => ({ atMs, text }));
  const played = { ...notPlayed(scene, end?.message ?? ''), isPlayed: true, story, log };
  if (diagnosis !== null)
    return { ...played, status: 'failed', reason: diagnosis.evidence, failure: { diagnosis, recording } };
  if (end === null) return { ...played, status: 'passed', reason: null };
  const canBeLoad = (end.code === 'not-reached' || end.code === 'stalled') && end.message !== INTERRUPTED;
  const reason = canBeLoad && wasBusy ? `${end.message}; this machine was busy` : end.message;
  return { ...played, reason, isApplicable: end.code !== 'not-applicable' };
}
