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
import type { TryResult } from '../../../tools/try/session/try-result.ts';
import type { RuleFields } from '../../../tools/try/verdict/rules.ts';
import { scratchFolder } from '../../scratch.ts';
import { runTry } from '../run-try.ts';
import { failedCallOf, isSuite, needsRace, type Runner, type Twins } from './generate.ts';
import { isWrong, type TwinModule } from './independent-check.ts';

/** `listed`: a pass with a risk, a failed test, an untested race, or a failure after the call whose error the twin mishandles. */
type Verdict = TryResult['verdict'] | 'listed';
type Server = Awaited<ReturnType<typeof startRedis>>;

export interface JudgedTwins extends Twins {
  readonly verdicts: { readonly correct: Verdict; readonly wrong: Verdict };
}

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const [NEWER, OLDER] = ['tests/runners', 'bench/try/twins/older-runners'];
const UNREPEATABLE: readonly Runner[] = ['uvu', 'tape'];
const MAX_RUNS = 12;
const TEST = 'twin.test.cjs';
const PLUG_IN = './plug-in.cjs';

interface Way {
  /** The script of the runner, from the root of the repository. */
  readonly program?: string;
  readonly words: readonly string[];
  /** The lines before and after the test, if the runner has no global `it`. */
  readonly around?: readonly [string, string];
  /** The words that load the plug-in and retry failed tests, and the text of the plug-in. */
  readonly plugIn: readonly [words: readonly string[], text: string];
}

const PAUSE = '() => new Promise(resolve => setTimeout(resolve, 1))';
const AROUND = `beforeEach(${PAUSE}); afterEach(${PAUSE});`;
const PRELOAD: Way['plugIn'] = [['--enable-source-maps', '--require', PLUG_IN], 'Error.stackTraceLimit = 3;'];

const mocha = (folder: string): Way => ({
  program: `${folder}/node_modules/mocha/bin/mocha.js`,
  words: ['--timeout', '30000', TEST],
  plugIn: [['--retries', '1', '--require', PLUG_IN], `exports.mochaHooks = { beforeEach: ${PAUSE} };`],
});

const jest = (folder: string): Way => ({
  program: `${folder}/node_modules/jest/bin/jest.js`,
  words: ['--config', JSON.stringify({ transform: {}, testRegex: TEST, testTimeout: 30_000 })],
  plugIn: [['--setupFilesAfterEnv', PLUG_IN], `jest.retryTimes(1); ${AROUND}`],
});

const vitest = (folder: string, ...words: readonly string[]): Way => ({
  program: `${folder}/node_modules/vitest/vitest.mjs`,
  words: ['--run', TEST, '--globals', '--testTimeout', '30000', ...words],
  plugIn: [['--retry', '1', '--config', 'plug-in.mjs'], AROUND],
});

const WAYS: Readonly<Record<Exclude<Runner, 'explore'>, Way>> = {
  script: { words: ['main.cjs'], plugIn: PRELOAD },
  bundle: { words: ['bundle.cjs'], plugIn: PRELOAD },
  'node:test': {
    words: ['--test', TEST],
    around: ["const { it } = require('node:test');", ''],
    plugIn: PRELOAD,
  },
  uvu: { words: [TEST], around: ["const { test: it } = require('uvu');", 'it.run();'], plugIn: PRELOAD },
  tape: {
    program: `${OLDER}/node_modules/tape/bin/tape`,
    words: [TEST],
    around: [`const it = require(${JSON.stringify(join(ROOT, OLDER, 'node_modules/tape'))});`, ''],
    plugIn: [['--require', PLUG_IN], PRELOAD[1]],
  },
  mocha: mocha(NEWER),
  jest: jest(NEWER),
  vitest: vitest(NEWER),
  'mocha, older': mocha(OLDER),
  'jest, older': jest(OLDER),
  'vitest, older': vitest(OLDER),
  'vitest, vmThreads': vitest(NEWER, '--pool', 'vmThreads'),
};

/** The runners that start processes, as far as they are installed. */
export const processRunners = (): readonly Runner[] =>
  Object.entries(WAYS).flatMap(([runner, { program = '' }]) =>
    existsSync(join(ROOT, program)) ? (runner as Runner) : [],
  );

function passWith(findings: readonly RuleFields[]): Verdict {
  const isListed = findings.some(({ evidence, rule }) => evidence === 'risk' || rule === 'test-failed');
  return isListed ? 'listed' : 'pass';
}

async function explored(server: Server, { variation }: Twins, folder: string): Promise<Verdict> {
  const program = createRequire(import.meta.url)(join(folder, variation.fileName)) as TwinModule;
  const client = await program.open(server.url);
  const body = async (): Promise<void> => {
    try {
      await program.work(client);
    } finally {
      await program.cleanUp(client);
    }
  };
  try {
    return passWith((await server.explore(body, { faults: ['reply'], runs: MAX_RUNS, bail: true })).findings);
  } catch (error) {
    if (!(error instanceof ExploreError)) throw error;
    return error.code === 'explore-failed' ? 'fail' : 'undecided';
  } finally {
    program.close(client);
  }
}

async function tried(way: Way, { change, variation }: Twins, folder: string): Promise<Verdict> {
  const { runner, testName, hasPlugIn, hasHook, fileName, comment } = variation;
  const main = `const { open, work, cleanUp, close } = require('./${fileName}');
${comment}
const main = async () => {
  const redis = await open(process.env.REDIS_URL);
  try {
    await work(redis);
  } finally {
    await cleanUp(redis).finally(() => close(redis));
  }
};`;
  const [header, footer] = way.around ?? ['', ''];
  const files = {
    'package.json': '{}',
    'main.cjs': `${main}\nmain();\n`,
    [TEST]: `${header}\n${main}\nit(${JSON.stringify(testName)}, main);\n${footer}\n`,
    [PLUG_IN]: way.plugIn[1],
    'plug-in.mjs': `export default { test: { setupFiles: ['${PLUG_IN}'] } };`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  if (runner === 'bundle')
    buildSync({
      entryPoints: [join(folder, 'main.cjs')],
      outfile: join(folder, 'bundle.cjs'),
      bundle: true,
      platform: 'node',
      logLevel: 'error',
    });
  // Only a test that can be repeated gets a second request. Without any fault, the verdict would be undecided.
  const raceFaults = hasHook && !UNREPEATABLE.includes(runner) ? 'order' : 'order,reply';
  const options = [
    '--faults',
    needsRace(change) ? raceFaults : 'reply',
    '--runs',
    String(MAX_RUNS),
    '--nodes',
    '1',
    '--bail',
    ...(hasHook ? [] : ['--no-source-lines']),
  ];
  const program = way.program === undefined ? [] : [join(ROOT, way.program)];
  const words = [...program, ...(hasPlugIn ? way.plugIn[0] : []), ...way.words];
  const { verdict, findings, coverage } = (await runTry(words, options, 0, folder)).result;
  if (verdict !== 'pass') return verdict;
  if (needsRace(change) && coverage?.untestedRaces.length) return 'listed';
  const failedCalls = findings.flatMap(({ rule, calls }) => (rule === 'call-failed' ? calls : []));
  const isErrorListed = !hasHook && failedCalls.some(({ names }) => names[0] === failedCallOf(change));
  return isErrorListed ? 'listed' : passWith(findings);
}

/** @throws Error if the independent check disagrees with the generator */
export async function* judgeTwins(all: Iterable<Twins>): AsyncGenerator<JudgedTwins> {
  const [server, scratch] = [await startRedis(), scratchFolder('twins')];
  symlinkSync(join(ROOT, 'node_modules'), join(scratch.path, 'node_modules'));
  const verdictOf = async (twins: Twins, side: 'correct' | 'wrong'): Promise<Verdict> => {
    const { seed, variation } = twins;
    const store = new Redis(server.url);
    const found = await isWrong(twins, twins[side], store).finally(() => store.disconnect());
    if (found !== (side === 'wrong')) throw new Error(`seed ${seed}: the ${side} twin is not ${side}`);
    const folder = join(scratch.path, `${seed}-${variation.runner.replace(/\W/g, '')}-${side}`);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, variation.fileName), twins[side]);
    const { runner } = variation;
    return runner === 'explore' ? explored(server, twins, folder) : tried(WAYS[runner], twins, folder);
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

/**
 * Returns the pairs that break each rule. A pair varies if most pairs with the same change have other verdicts. Suites and other programs
 * are compared separately, because a failed check is a proof only in the latter. So are runs with less evidence: those without the hook,
 * those of a bundle, which hides its client from the hook, and those of a library whose tests `try` cannot repeat.
 */
export function brokenRules(pairs: readonly JudgedTwins[]) {
  const groupOf = ({ change, variation }: JudgedTwins): string =>
    `${change} ${isSuite(variation.runner)} ${variation.hasHook} ${variation.runner === 'bundle'} ${UNREPEATABLE.includes(variation.runner)}`;
  const shown = (verdict: Verdict): Verdict => (verdict === 'listed' ? 'pass' : verdict);
  const idOf = (pair: JudgedTwins): string =>
    `${groupOf(pair)} ${shown(pair.verdicts.correct)} ${shown(pair.verdicts.wrong)}`;
  const counts = new Map<string, number>();
  for (const pair of pairs) counts.set(idOf(pair), (counts.get(idOf(pair)) ?? 0) + 1);
  const byCount = pairs.toSorted((a, b) => (counts.get(idOf(a)) ?? 0) - (counts.get(idOf(b)) ?? 0));
  const usual = new Map(byCount.map(pair => [groupOf(pair), idOf(pair)]));
  return {
    passed: pairs.filter(({ verdicts }) => verdicts.wrong === 'pass'),
    accused: pairs.filter(({ verdicts }) => verdicts.correct === 'fail'),
    varying: pairs.filter(pair => usual.get(groupOf(pair)) !== idOf(pair)),
    undecided: pairs.filter(({ verdicts }) => Object.values(verdicts).includes('undecided')),
  };
}

export const pairText = ({ seed, change, variation, verdicts }: JudgedTwins): string =>
  `seed ${seed}, ${change}: correct ${verdicts.correct}, wrong ${verdicts.wrong}; ${JSON.stringify(variation)}`;
