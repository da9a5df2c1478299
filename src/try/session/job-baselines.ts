/**
 * Runs the program without faults on the store of each job. The runs go on at the same time, which also shows whether the program
 * can run beside itself.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.js';
import type { Campaign, CheckedTrial } from '../campaign.js';

const unfit = (why: string): OperationFailed =>
  new OperationFailed(
    `--jobs needs a program that reads the address of its store from the environment and shares nothing else; with another store: ${why}`,
  );

/**
 * Returns the run on the first store.
 *
 * @throws OperationFailed if the program works alone, but not with the other stores
 */
export async function runBaselines(first: Campaign, others: readonly Campaign[]): Promise<CheckedTrial> {
  const runs = [first.runBaseline(), ...others.map(other => other.runBaseline())] as const;
  // No program may be left running when an error ends the session.
  await Promise.allSettled(runs);
  const [baseline, ...rest] = await Promise.all(runs);
  if (others.length === 0) return baseline;
  if (baseline.failure !== null) {
    const alone = await first.runBaseline();
    if (alone.failure === null) throw unfit(baseline.failure.text);
    return alone;
  }
  // The caller explains a program that uses no store at all.
  if (first.profiles.length === 0) return baseline;
  const failure = rest.find(run => run.failure !== null)?.failure;
  if (failure) throw unfit(failure.text);
  if (others.some(({ profiles }) => profiles.length === 0)) throw unfit('the program sent no command to it');
  return baseline;
}
