/**
 * Runs one measurement of the storage as a separate process, so that its memory and CPU time can be measured:
 * `measure.ts fill|recover|snapshot|undo|catch-up DIRECTORY [COUNT]`. Prints one line of JSON.
 *
 * @module
 */
import { measureCatchUp } from './catch-up.ts';
import { fillLog } from './directory.ts';
import { makeSnapshot } from './make-snapshot.ts';
import { recover } from './recover.ts';
import { measureUndo } from './undo-times.ts';

/** Ratio of log entries to keys. */
const ENTRIES_PER_KEY = 10;
const CATCH_UP = {
  drop: 0.2,
  stateBytes: 16 * 1024 * 1024,
  valueBytes: 16 * 1024,
  connections: 16,
  beforeMs: 1_500,
} as const;

const MEASUREMENTS: Readonly<Record<string, (directory: string, count: number) => unknown>> = {
  fill: async (directory, count) => {
    await fillLog(directory, count, count / ENTRIES_PER_KEY);
    return { entries: count };
  },
  recover: directory => recover(directory),
  snapshot: (directory, count) => makeSnapshot(directory, count),
  undo: (directory, count) => measureUndo(directory, count, count / ENTRIES_PER_KEY),
  'catch-up': directory => measureCatchUp({ ...CATCH_UP, directory }),
};

const [name = '', directory = '', count = '0'] = process.argv.slice(2);
const measurement = MEASUREMENTS[name];
if (measurement === undefined) throw new Error(`unknown measurement ${name}`);
process.stdout.write(`${JSON.stringify(await measurement(directory, Number(count)))}\n`);
