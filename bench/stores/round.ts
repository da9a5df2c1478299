/**
 * One round of a load on one store, with the CPU time of both the servers and the client.
 *
 * @module
 */
import type { LoadOptions } from '../loads/closed-loop.ts';
import { type MeasuredLoad, measureLoadHere } from '../run-load.ts';

export interface Round extends MeasuredLoad {
  /** CPU time of the load generator per operation. With a delay, it includes the relays. */
  readonly clientMicroseconds: number;
}

/** @throws Error that begins with `name` if a call fails */
export async function measureRound(name: string, pids: readonly number[], load: LoadOptions): Promise<Round> {
  const before = process.cpuUsage();
  const result = await measureLoadHere(pids, load);
  const { user, system } = process.cpuUsage(before);
  if (result.errors > 0) throw new Error(`${name}: ${result.firstError}`);
  return { ...result, clientMicroseconds: (user + system) / result.allOperations };
}
