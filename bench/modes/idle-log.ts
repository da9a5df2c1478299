/**
 * Checks that idle workers do not let the data directory grow without bound. Each of their waits and timeouts is a log record. The workers use
 * a very short timeout, so that minutes of the benchmark stand for hours with the usual timeout.
 *
 * @module
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchFlags } from '../flags.ts';
import { IDLE_TIMEOUT_MS, IDLE_WORKERS, startIdleWorkers } from '../loads/blocked-workers.ts';
import { keepResult, say } from '../results.ts';
import { serve } from '../serve.ts';

const NODES = 3;
const PERIODS = 6;
const PERIOD_MINUTES = 60;
/** The quick form has shorter periods, and takes snapshots more often. */
const QUICK_MINUTES = 10;
const QUICK_SETTINGS = { snapshot_entries: 1000 };
const TIMEOUTS_A_MINUTE = (IDLE_WORKERS * 60_000) / IDLE_TIMEOUT_MS;
const SHORT_TIMEOUT_MS = 1;
const SAMPLE_MS = 200;
/** A directory shrinks by whole segments of the log, so its peaks differ. Steady growth would double the peak in the second half. */
const GROWTH_ALLOWED = 1.5;
/** The full form takes more than the usual lifetime of a server on a busy machine. */
const LIFETIME_MS = 2 * 3_600_000;
const MEBIBYTE = 2 ** 20;

/** A node may delete a file at any moment. */
function bytesIn(folder: string): number {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.reduce(
    (sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
}

export async function benchIdleLog(flags: BenchFlags): Promise<void> {
  const minutes = flags.quick ? QUICK_MINUTES : PERIOD_MINUTES;
  // No election may end a wait while the machine is busy.
  const timeouts = { election_timeout_start: 3, election_timeout_end: 5, rpc_timeout: 12 };
  const settings = flags.quick ? { ...timeouts, ...QUICK_SETTINGS } : timeouts;
  const cluster = await serve({
    nodes: NODES,
    durable: true,
    portStart: flags.port,
    settings,
    lifetimeMs: LIFETIME_MS,
  });
  const peaksMiB: number[] = [];
  try {
    const workers = await startIdleWorkers(cluster.ports, SHORT_TIMEOUT_MS);
    for (let period = 1; period <= PERIODS; period++) {
      let peak = 0;
      while (workers.timeouts < period * minutes * TIMEOUTS_A_MINUTE) {
        await sleep(SAMPLE_MS);
        peak = Math.max(peak, bytesIn(cluster.dataDirectory) / NODES / MEBIBYTE);
      }
      peaksMiB.push(peak);
      say(
        `until minute ${period * minutes} of ${IDLE_WORKERS} idle workers: at most ${peak.toFixed(0)} MiB per node`,
      );
    }
    await workers.stop();
  } finally {
    await cluster.stop();
  }
  const growth = Math.max(...peaksMiB.slice(PERIODS / 2)) / Math.max(...peaksMiB.slice(0, PERIODS / 2));
  const isBounded = growth <= GROWTH_ALLOWED;
  const line = `peak of the second half: ${growth.toFixed(2)} × that of the first, ≤ ${GROWTH_ALLOWED} ${isBounded ? '✓' : '✗'}`;
  process.stdout.write(`${flags.json ? JSON.stringify({ peaksMiB, growth }) : line}\n`);
  say(`kept in ${keepResult('idle-log', { peaksMiB, growth }, [])}`);
  flags.targets.check('growth of the data directory', isBounded);
}
