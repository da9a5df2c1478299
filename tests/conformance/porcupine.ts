/**
 * Runs the linearizability checker on recorded histories and compares its verdicts with the known ones.
 *
 * @module
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkLinearizable } from '../../src/harness/check.ts';
import type { Operation } from '../../src/harness/history/history.ts';
import { readForeignHistory } from '../harness/history/read-foreign.ts';
import type { Report } from './report.ts';

interface Case {
  readonly file: string;
  readonly linearizable: boolean;
  readonly read: () => { readonly text: string; readonly history: readonly Operation[] };
}

export const parseJepsenLog = (text: string): readonly Operation[] => readForeignHistory(text, 'log');
export const parseKvLog = (text: string): readonly Operation[] => readForeignHistory(text, 'edn');

function readWith(parse: (text: string) => readonly Operation[], file: string) {
  const text = readFileSync(file, 'utf8');
  return { text, history: parse(text) };
}

/** A clone has the verdicts in the calls of its Go tests. A plain collection of the histories has them in a file. */
function jepsenVerdicts(root: string, folder: string): Readonly<Record<string, boolean>> {
  const [tests, file] = [join(root, 'porcupine_test.go'), join(folder, 'verdicts.json')];
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')).verdicts;
  const calls = existsSync(tests)
    ? readFileSync(tests, 'utf8').matchAll(/^\s*checkJepsen\(t, (\d+), (true|false)\)/gm)
    : [];
  return Object.fromEntries(
    [...calls].map(([, number = '', is]) => [`etcd_${number.padStart(3, '0')}.log`, is === 'true']),
  );
}

function jepsenCases(root: string, folder: string, report: Report): Case[] {
  if (!existsSync(folder)) return [];
  const verdicts = jepsenVerdicts(root, folder);
  return readdirSync(folder)
    .filter(name => name.endsWith('.log'))
    .flatMap(name => {
      const [file, linearizable] = [join(folder, name), verdicts[name]];
      if (linearizable !== undefined)
        return [{ file, linearizable, read: () => readWith(parseJepsenLog, file) }];
      report.skip(`${file}: no known verdict`);
      return [];
    });
}

function kvCases(folder: string): Case[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter(name => /-(ok|bad)\.txt$/.test(name))
    .sort()
    .map(name => {
      const file = join(folder, name);
      return {
        file,
        linearizable: name.endsWith('-ok.txt'),
        read: () => readWith(parseKvLog, file),
      };
    });
}

/** Returns what is wrong, or null. */
function judge(one: Case): string | null {
  const { text, history } = one.read();
  // A file without any call is also a valid history.
  if (history.length === 0 && text.includes(':invoke')) {
    return 'no operation could be read from it';
  }
  const { verdict } = checkLinearizable(history, { explain: false });
  const expected = one.linearizable ? 'linearizable' : 'not-linearizable';
  return verdict === expected ? null : `expected ${expected}, found ${verdict}`;
}

export const histories = {
  name: 'recorded histories',
  subfolders: ['test_data', 'jepsen', 'kv'],
  run(root: string, report: Report): void {
    const data = existsSync(join(root, 'test_data')) ? join(root, 'test_data') : root;
    for (const one of [...jepsenCases(root, join(data, 'jepsen'), report), ...kvCases(join(data, 'kv'))]) {
      const failure = judge(one);
      if (failure === null) report.pass();
      else report.fail(one.file, [failure]);
    }
  },
};
