/**
 * Plays a scene or a variation once, on a new cluster.
 *
 * @module
 */
import { OwnNodeError } from '../own-node-error.ts';
import { withTerms } from '../traffic/traffic.ts';
import type { SceneRecording, TimedLine } from './diagnosis/scene-recording.ts';
import { Director, type Knowledge } from './director.ts';
import { BUSY_SHARE, STALL_MS } from './node-host.ts';
import type { Play } from './scene.ts';
import { SceneCluster, type SceneClusterOptions } from './scene-cluster.ts';
import { SceneEnd, Stalled } from './scene-end.ts';

export interface Attempt {
  /** Null if the scene ran to its end. */
  readonly end: SceneEnd | null;
  /** Whether processes waited so long for the processor that elections may fail. */
  readonly wasBusy: boolean;
  readonly isLab: boolean;
  /** After a stall, it has the stall as its harm only if nothing worse happened. */
  readonly recording: SceneRecording;
  readonly log: readonly TimedLine[];
}

export interface AttemptOptions extends SceneClusterOptions {
  readonly knowledge: Knowledge;
  /** Whether a program that does not start is an error of the command, not the result of a scene. */
  readonly mustStart: boolean;
  /** Whether the play injects no fault. */
  readonly isFaultless?: boolean;
}

/** @throws OwnNodeError if the program must start and does not */
export async function attempt(play: Play, options: AttemptOptions): Promise<Attempt> {
  const cluster = new SceneCluster(options);
  const director = new Director(cluster, options.knowledge, options.seed, options.isFaultless);
  try {
    const end = await endOf(play, director, options.mustStart);
    const { longWaitMs, stalledShare } = cluster.host.load();
    const isExplained = !(end instanceof Stalled && end.stall.outlastsLoad && stalledShare < BUSY_SHARE);
    const observed = cluster.observations();
    const stall =
      end instanceof Stalled
        ? ({ ...cluster.now(), ...end.stall, kind: 'stall', text: end.message } as const)
        : null;
    const { protocol, faultsFrom } = director;
    const { termField } = cluster.leaders;
    const messages = withTerms(observed.messages, termField);
    const harm = observed.harm ?? stall;
    const recording = { ...observed, messages, protocol, termField, faultsFrom, harm };
    const wasBusy = longWaitMs > STALL_MS && isExplained;
    return { end, wasBusy, isLab: cluster.host.isLab === true, recording, log: cluster.log };
  } finally {
    await cluster.host.close();
  }
}

async function endOf(play: Play, director: Director, mustStart: boolean): Promise<SceneEnd | null> {
  try {
    await director.cluster.start(director.cluster.nodes);
    await director.begin();
    await play(director);
    await director.finish();
    return null;
  } catch (error) {
    if (error instanceof SceneEnd) return error.code === 'passed' ? null : error;
    if (!(error instanceof OwnNodeError) || (mustStart && director.faultsFrom === null)) throw error;
    return new SceneEnd('not-reached', `a node did not start: ${error.message}`);
  }
}
