/**
 * Gives twins to `explore` or `raftkv try`, and names the verdicts that break a rule.
 *
 * @module
 */
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { Redis } from 'ioredis';
import { ExploreError, startRedis } from 'raftkv-tui/test';
import type { TryResult } from '../../../src/try/session/try-result.js';
import { scratchFolder } from '../../scratch.js';
import { runTry } from '../run-try.js';
import type { Runner, Twins } from './generate.js';
import { isWrong, type TwinModule } from './independent-check.js';

type Verdict = TryResult['verdict'];
type Server = Awaited<ReturnType<typeof startRedis>>;

export interface JudgedTwins extends Twins {
  readonly verdicts: { readonly correct: Verdict; readonly wrong: Verdict };
}

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
const RUNNERS = join(ROOT, 'tests/runners/node_modules');
/** The words that run the test file of a folder. */
const COMMANDS = {
  'node:test': folder => ['--test', join(folder, 'twin.test.cjs')],
  mocha: folder => [join(RUNNERS, 'mocha/bin/mocha.js'), join(folder, 'twin.test.cjs')],
  jest: folder => [
    join(RUNNERS, 'jest/bin/jest.js'),
    '--config',
    JSON.stringify({ rootDir: folder, transform: {}, testRegex: 'test.cjs' }),
  ],
  vitest: folder => [join(RUNNERS, 'vitest/vitest.mjs'), 'run', '--globals', '--root', folder],
  script: folder => [join(folder, 'main.cjs')],
  bundle: folder => [join(folder, 'bundle.cjs')],
} satisfies Record<Exclude<Runner, 'explore'>, (folder: string) => readonly string[]>;

/** The runners that start processes, as far as they are installed. */
export const processRunners = (): readonly [Runner, ...Runner[]] => [
  'script',
  'bundle',
  'node:test',
  ...(['mocha', 'jest', 'vitest'] as const).filter(name => existsSync(join(RUNNERS, name))),
];

async function explored(server: Server, folder: string): Promise<Verdict> {
  const program = createRequire(import.meta.url)(join(folder, 'twin.cjs')) as TwinModule;
  const client = await program.open(server.url);
  try {
    await server.explore(() => program.work(client), { faults: ['reply'], bail: true });
    return 'pass';
  } catch (error) {
    if (!(error instanceof ExploreError)) throw error;
    return error.code === 'explore-failed' ? 'fail' : 'undecided';
  } finally {
    program.close(client);
  }
}

async function tried(runner: keyof typeof COMMANDS, testName: string, folder: string): Promise<Verdict> {
  const main = `const { open, work, close } = require('./twin.cjs');
const main = async () => {
  const redis = await open(process.env.REDIS_URL);
  try { await work(redis); } finally { close(redis); }
};`;
  const header = runner === 'node:test' ? "const { it } = require('node:test');\n" : '';
  writeFileSync(join(folder, 'main.cjs'), `${main}\nmain();\n`);
  writeFileSync(join(folder, 'twin.test.cjs'), `${header}${main}\nit(${JSON.stringify(testName)}, main);\n`);
  if (runner === 'bundle')
    buildSync({
      entryPoints: [join(folder, 'main.cjs')],
      outfile: join(folder, 'bundle.cjs'),
      bundle: true,
      platform: 'node',
      logLevel: 'error',
    });
  const options = ['--faults', 'reply', '--runs', '12', '--nodes', '1', '--bail'];
  return (await runTry(COMMANDS[runner](folder), options)).result.verdict;
}

/** @throws Error if the independent check disagrees with the generator */
export async function* judgeTwins(all: Iterable<Twins>): AsyncGenerator<JudgedTwins> {
  const [server, scratch] = [await startRedis(), scratchFolder('twins')];
  symlinkSync(join(ROOT, 'node_modules'), join(scratch.path, 'node_modules'));
  const verdictOf = async (twins: Twins, side: 'correct' | 'wrong'): Promise<Verdict> => {
    const {
      seed,
      variation: { runner, testName },
    } = twins;
    const store = new Redis(server.url);
    const found = await isWrong(twins, twins[side], store).finally(() => store.disconnect());
    if (found !== (side === 'wrong')) throw new Error(`seed ${seed}: the ${side} twin is not ${side}`);
    const folder = join(scratch.path, `${seed}-${side}`);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'twin.cjs'), twins[side]);
    return runner === 'explore' ? explored(server, folder) : tried(runner, testName, folder);
  };
  try {
    for (const twins of all)
      yield {
        ...twins,
        verdicts: { correct: await verdictOf(twins, 'correct'), wrong: await verdictOf(twins, 'wrong') },
      };
  } finally {
    await server.stop();
    scratch.remove();
  }
}

/** Returns the pairs that break each rule. A pair varies if most pairs with the same change have other verdicts. */
export function brokenRules(pairs: readonly JudgedTwins[]) {
  const idOf = ({ change, verdicts }: JudgedTwins): string => JSON.stringify([change, verdicts]);
  const counts = new Map<string, number>();
  for (const pair of pairs) counts.set(idOf(pair), (counts.get(idOf(pair)) ?? 0) + 1);
  const byCount = pairs.toSorted((a, b) => (counts.get(idOf(a)) ?? 0) - (counts.get(idOf(b)) ?? 0));
  const usual = new Map(byCount.map(pair => [pair.change, idOf(pair)]));
  return {
    passed: pairs.filter(({ verdicts }) => verdicts.wrong === 'pass'),
    accused: pairs.filter(({ verdicts }) => verdicts.correct === 'fail'),
    varying: pairs.filter(pair => usual.get(pair.change) !== idOf(pair)),
    undecided: pairs.filter(({ verdicts }) => verdicts.correct === 'undecided'),
  };
}

export const pairText = ({ seed, change, variation, verdicts }: JudgedTwins): string =>
  `seed ${seed}, ${change}: correct ${verdicts.correct}, wrong ${verdicts.wrong}; ${JSON.stringify(variation)}`;
