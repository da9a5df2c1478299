/**
 * The program that loads one row and performs its runs. Its arguments are the URL of the table and the name of the row.
 *
 * @module
 */

import { writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { inspect } from 'node:util';
import { newBugFile, takeBugs } from '../../runner/bug-file.ts';
import { type Row, Unavailable } from '../search.ts';
import type { Reply, Run } from './protocol.ts';

const [table = '', name] = process.argv.splice(2);
/** A row may replace the global timers with virtual ones. */
const { setImmediate } = globalThis;
const reply = (message: Reply): void => writeFileSync(3, `${JSON.stringify(message)}\n`);
const bugFile = newBugFile();
process.env.RAFTKV_BUG_LOG = bugFile;

try {
  const rows: readonly Row[] = (await import(table)).ROWS;
  const { cases = null, run } = await (rows.find(row => row.name === name) as Row).load();
  reply({ kind: 'loaded', cases });
  for await (const line of createInterface({ input: process.stdin })) {
    const { seed, at } = JSON.parse(line) as Run;
    await run(seed, at);
    // The runner may kill this process after the reply. So the output leaves first, and an unhandled rejection gets its turn.
    await new Promise(resolve => process.stdout.write('', () => setImmediate(resolve)));
    const bugs = takeBugs(bugFile);
    if (bugs !== '') throw new Error(bugs);
    reply({ kind: 'passed' });
  }
} catch (error) {
  if (error instanceof Unavailable) reply({ kind: 'unavailable', text: error.message });
  else reply({ kind: 'failed', text: inspect(error) });
}
