/** Compares the chaos lines of two senders with a model, on one host. */
import { runTwoSenders } from '../../cluster/chaos/generated/two-senders.ts';

export const run = (seed: number): Promise<void> => runTwoSenders(seed, 1);
