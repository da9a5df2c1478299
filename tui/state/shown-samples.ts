import { type Sample, withSilence } from './samples.ts';
import type { State } from './state.ts';

/** Returns the samples for a chart. While the cluster does not answer, a gap grows at their end. */
export const shownSamples = ({ samples, phase }: State): readonly Sample[] =>
  phase.kind === 'silent' ? withSilence(samples, 1000 * phase.seconds) : samples;
