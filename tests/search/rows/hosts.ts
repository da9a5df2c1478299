/** One seed of `raftkv sim --hosts`. */
import { simulateHosts } from '../../../src/sim/hosts/host-simulation.ts';

export async function run(seed: number): Promise<void> {
  const { violation } = await simulateHosts(seed);
  if (violation !== null)
    throw new Error(`${violation.kind}: ${violation.message}\nall steps: raftkv sim --hosts --seed ${seed}`);
}
