/**
 * Runs `raftkv try` while the test goes on, so that several programs that mostly wait can run at the same time.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TryResult } from '../../tools/try/session/try-result.ts';
import { RAFTKV } from './serve.ts';

export interface TryRequest {
  readonly program: readonly string[];
  /** Fault of clients, as in `delay 1s of next get`. Default: `try` chooses the faults. */
  readonly fault?: string;
  readonly flags?: readonly string[];
}

export async function tryResult({ program, fault, flags = [] }: TryRequest): Promise<TryResult> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-try-'));
  writeFileSync(join(folder.path, 'fault.chaos'), `nodes 1\nclients ${fault}\n`);
  const script = fault === undefined ? [] : ['--script', 'fault.chaos'];
  const words = ['try', '--json', '--quiet', ...script, ...flags, '--', ...program];
  const child = spawn(process.execPath, [RAFTKV, ...words], { cwd: folder.path });
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr)]);
  if (!output.startsWith('{')) throw new Error(`raftkv ${words.join(' ')}: ${errors}`);
  return JSON.parse(output) as TryResult;
}
