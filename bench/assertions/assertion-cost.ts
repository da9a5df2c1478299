/**
 * `npm run bench -- assertions`: compares the processor time of the store with that of a copy from which every `assert` statement is removed. Both
 * run in turns in this process. The exit code is 1 if the median ratio of a load exceeds the goal.
 *
 * The script runs with `--single-threaded`. Otherwise the threads of the compiler and the garbage collector add their time to any round.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tokenizer } from 'acorn';
import { build } from 'esbuild';
import type { LOADS } from './assertion-loads.ts';

const GOAL = 1.03;
/** The optimizer makes other choices in each copy of a program, so each pair of copies gives one ratio. */
const COPIES = 12;
const WARM_UP_ROUNDS = 15;
const ROUNDS = 30;

/** Puts `false &&` in front of each call of `assert`, which lets esbuild drop the call with its arguments. */
function withoutAssertions(text: string): string {
  const tokens = [...tokenizer(text, { ecmaVersion: 'latest', sourceType: 'module' })];
  const word = (at: number): string => text.slice(tokens[at]?.start ?? 0, tokens[at]?.end ?? 0);
  const calls = tokens.filter(
    (_, at) => word(at) === 'assert' && word(at + 1) === '(' && word(at - 1) !== 'function',
  );
  return calls.reduceRight((rest, { start }) => `${rest.slice(0, start)}false && ${rest.slice(start)}`, text);
}

/** Returns the address of a bundle of the loads. */
async function bundle(name: string, change: (text: string) => string): Promise<string> {
  const outfile = join(import.meta.dirname, '../../dist', `assertion-loads-${name}.mjs`);
  await build({
    entryPoints: [join(import.meta.dirname, 'assertion-loads.ts')],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    minifySyntax: true,
    plugins: [
      {
        name,
        setup: plugin =>
          plugin.onLoad({ filter: /src.store.*\.ts$/ }, ({ path }) => ({
            contents: change(stripTypeScriptTypes(readFileSync(path, 'utf8'))),
          })),
      },
    ],
  });
  return pathToFileURL(outfile).href;
}

function microsecondsOf(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

const loadsOf = async (url: string, copy: number): Promise<typeof LOADS> =>
  (await import(`${url}?${copy}`)).LOADS;

const ascending = (values: readonly number[]): readonly number[] =>
  values.toSorted((one, other) => one - other);
const medianOf = (values: readonly number[]): number => ascending(values)[values.length >> 1] ?? Number.NaN;

function ratioOf(withThem: () => void, without: () => void): number {
  const ratios: number[] = [];
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
    const isFirst = round % 2 === 0;
    const [first = 0, second = 0] = (isFirst ? [withThem, without] : [without, withThem]).map(microsecondsOf);
    if (round >= 0) ratios.push(isFirst ? first / second : second / first);
  }
  return medianOf(ratios);
}

const checked = await bundle('checked', text => text);
const unchecked = await bundle('unchecked', withoutAssertions);
const ratios = new Map<string, readonly number[]>();
for (let copy = 0; copy < COPIES; copy++) {
  const others = await loadsOf(unchecked, copy);
  for (const [name, prepare] of Object.entries(await loadsOf(checked, copy))) {
    const other = others[name];
    if (other !== undefined) ratios.set(name, [...(ratios.get(name) ?? []), ratioOf(prepare(), other())]);
  }
}
for (const [name, found] of ratios) {
  const median = medianOf(found);
  // The true median lies between the third smallest and the third largest of twelve ratios, with a probability of 96 %.
  const interval = [2, -3].map(rank => ascending(found).at(rank)?.toFixed(3)).join(' to ');
  process.stdout.write(`${name}: ${median.toFixed(3)} (${interval}) ${median <= GOAL ? '✓' : '✗'}\n`);
  if (median > GOAL) process.exitCode = 1;
}
