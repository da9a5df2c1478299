/**
 * Builds a lab for a cluster in real time: the terminal UI, chaos scripts and workloads.
 *
 * @module
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import type { Program } from '../program/program.ts';
import { buildLab } from './build-lab.ts';
import { type Lab, partsOf } from './lab.ts';

export interface LiveLab {
  readonly program: Program;
  /** Removes the built program. The end of this process does so too. */
  remove(): Promise<void>;
}

/** Rare enough that the log stays visible, and often enough that `persist` stays fast. */
const SNAPSHOT_ENTRIES = 100;

/** @throws OwnNodeError */
export async function buildLiveLab(lab: Lab, signal: AbortSignal | undefined): Promise<LiveLab> {
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-lab-'));
  const watchdog = new Watchdog(scratch);
  try {
    const built = await buildLab(lab, { scratch, isVirtual: false, signal });
    const args = [...built.args, 'forward=1', `snapshots=${partsOf(lab).snapshots ? SNAPSHOT_ENTRIES : 0}`];
    return { program: { ...built, args }, remove: () => watchdog.end() };
  } catch (error) {
    await watchdog.end();
    throw error;
  }
}
