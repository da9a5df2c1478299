/**
 * Gives two builds the same past before they are compared. A build saves the compiled code of its threads, so its cold speed depends on
 * what it has run before.
 *
 * @module
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { say } from './results.ts';
import { serve, THIS_BUILD } from './serve.ts';
import { shortTestSpeed } from './short-test.ts';

/** A thread saves its code for the last time after about five seconds. */
const RUN_SECONDS = 7;
const LOADED_RUNS = 2;

/**
 * Deletes the saved code of both builds. Each then runs what a new user runs: an idle cluster first, and then tests.
 *
 * @param other output folder of the other build
 */
export async function prepareSavedCode(other: string, portStart: number): Promise<void> {
  say('preparing the saved code of both builds');
  for (const program of [THIS_BUILD, resolve(other, 'src/cli/main.js')]) {
    const threads = join(program, '../../../threads');
    if (!existsSync(threads)) continue;
    for (const name of readdirSync(threads)) if (name.endsWith('.compiled')) rmSync(join(threads, name));
    const idle = await serve({ nodes: 3, durable: true, portStart, program });
    await sleep(1000 * RUN_SECONDS);
    await idle.stop();
    for (let run = 0; run < LOADED_RUNS; run++) await shortTestSpeed(program, RUN_SECONDS);
  }
}
