/**
 * Gives the command that repeats a test new paths for its files, so that the evidence of the first run stays.
 *
 * @module
 */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';

const OUTPUT_OPTIONS = ['--history', '--report', '--trace', '--data'];

/** Turns `out.jsonl` into `out-2.jsonl`, or into the next such name that is free. */
function freshPath(given: string): string {
  const stats = statSync(given, { throwIfNoEntry: false });
  // A device or a pipe keeps nothing.
  if (stats !== undefined && !stats.isFile() && !stats.isDirectory()) return given;
  const path = resolve(given) === resolve() || basename(given) === '..' ? join(given, 'run') : given;
  const extension = stats?.isDirectory() === true ? '' : extname(path);
  for (let number = 2; ; number++) {
    const fresh = join(dirname(path), `${basename(path, extension)}-${number}${extension}`);
    if (!existsSync(fresh)) return fresh;
  }
}

export const withFreshOutputs = (words: readonly string[]): readonly string[] =>
  words.map((word, at) => {
    if (OUTPUT_OPTIONS.includes(words[at - 1] ?? '')) return freshPath(word);
    const option = OUTPUT_OPTIONS.find(name => word.startsWith(`${name}=`));
    return option === undefined ? word : `${option}=${freshPath(word.slice(option.length + 1))}`;
  });
