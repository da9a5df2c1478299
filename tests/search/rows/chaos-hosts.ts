/** Compares the chaos lines of two senders with a model, on three hosts. */
import { runTwoSenders } from '../../cluster/chaos/generated/two-senders.ts';

export const run = (seed: number): Promise<void> => runTwoSenders(seed, 3);
