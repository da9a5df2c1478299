/** One seed of `raftkv sim`. */
import { failureText, repeatArguments } from '../../../src/sim/campaign/report-text.ts';
import { runSeed } from '../../../src/sim/campaign/seed-report.ts';

export async function run(seed: number): Promise<void> {
  const report = await runSeed({ seed, options: {}, mutant: null });
  if (report.violation !== null) throw new Error(failureText(report, repeatArguments(seed, {}, null)));
}
