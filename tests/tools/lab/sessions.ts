/** Creates sessions of experiments in Node.js. */
// Virtual time replaces only the global function.
import { setImmediate } from 'node:timers';
import { DEFAULT_EXPERIMENT, type Experiment } from '../../../tools/lab/experiment/experiment.ts';
import { LabSession } from '../../../tools/lab/session/session.ts';

export const nextRound = (): Promise<void> => new Promise(resolve => setImmediate(resolve));

export const experimentOf = (changes: Partial<Experiment> = {}): Experiment => ({
  ...DEFAULT_EXPERIMENT,
  ...changes,
});

export const sessionOf = (changes: Partial<Experiment> = {}): LabSession =>
  new LabSession(experimentOf(changes), { nextRound });

/** Plays an experiment up to a given time without a pause. */
export async function play(changes: Partial<Experiment>, untilMs: number): Promise<LabSession> {
  const session = sessionOf(changes);
  await session.replay(experimentOf(changes).acts, untilMs);
  return session;
}
