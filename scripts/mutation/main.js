/**
 * `node scripts/mutation/main.js [--seed N] [--count N] [--area NAME] [--only ID,…] [--seconds N]`: measures whether the tests notice a wrong line
 * in the code that guards data. tests/README.md describes the method.
 *
 * Each result of a test is kept, so an interrupted run continues where it stopped.
 *
 * @module
 */
import { parseArgs } from 'node:util';
import { installPackage } from '../install-package.js';
import { coverageOf, reaches } from './coverage.js';
import { runTest } from './run-test.js';
import { AREA_NAMES, areaOf, isTest } from './scope.js';
import { digestOf, recall, remember, Workspace } from './workspace.js';

const print = line => process.stdout.write(`${line}\n`);

function refuse(message) {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

function readFlags() {
  const text = { type: 'string' };
  const options = { seed: text, count: text, seconds: text, area: text, only: text };
  let values;
  try {
    ({ values } = parseArgs({ options }));
  } catch (error) {
    refuse(error.message);
  }
  const number = (name, otherwise) => {
    if (values[name] === undefined) return otherwise;
    return /^[1-9]\d*$/.test(values[name])
      ? Number(values[name])
      : refuse(`--${name} needs a whole number from 1 on`);
  };
  const { area, only } = values;
  if (area !== undefined && !AREA_NAMES.includes(area)) refuse(`--area is one of ${AREA_NAMES.join(', ')}`);
  return {
    seed: number('seed', 1),
    count: number('count', 100),
    budgetMs: 1000 * number('seconds', Number.POSITIVE_INFINITY),
    area,
    only: only?.split(','),
  };
}

async function chooseMutants(workspace, { seed, count, area, only }) {
  const { drawSample, mutantsOf } = await import('./mutants.js');
  const all = [];
  for (const module of workspace.files) {
    const name = areaOf(module)?.name;
    if (name !== undefined && name === (area ?? name)) all.push(...(await mutantsOf(workspace, module)));
  }
  if (only !== undefined)
    return only.map(id => all.find(mutant => mutant.id === id) ?? refuse(`there is no mutant ${id}`));
  const sample = drawSample(all, seed, count);
  print(`seed ${seed} draws ${sample.length} of ${all.length} mutants`);
  return sample;
}

/** Returns the tests that may run with these mutants. A test that fails without a mutant would seem to catch all of them. */
async function measureTests(workspace, area) {
  const tests = [];
  for (const file of workspace.files.filter(each => isTest(each, area))) {
    const coverage = await coverageOf(workspace, file);
    if (coverage === null) print(`left out, because it fails without a mutant: ${file}`);
    else tests.push(coverage);
  }
  return tests;
}

/** Returns the tests that reach a mutant: first those of its area, and the cheapest first. */
function testsFor(mutant, tests) {
  const isForeign = ({ file }) => Number(!areaOf(mutant.module).tests.test(file));
  return tests
    .filter(test => reaches(test, mutant))
    .sort((one, other) => isForeign(one) - isForeign(other) || one.elapsedMs - other.elapsedMs);
}

async function resultOf(workspace, mutant, test) {
  const name = `result-${digestOf(mutant.id, test.file, test.digest)}`;
  const limits = { processorMs: 4000 + 4 * test.processorMs, elapsedMs: 20_000 + 5 * test.elapsedMs };
  const runOnce = () => runTest(workspace, test.file, limits);
  // A test with real threads can also fail because the machine is busy, so a failure must repeat.
  const run = async () => ((await runOnce()) === 'passed' ? 'passed' : runOnce());
  return recall(name) ?? remember(name, await workspace.withMutant(mutant, run));
}

async function judge(workspace, mutant, tests, budgetMs) {
  const reaching = testsFor(mutant, tests);
  let spentMs = 0;
  let passed = 0;
  for (const test of reaching) {
    if (spentMs >= budgetMs) break;
    const result = await resultOf(workspace, mutant, test);
    if (result !== 'passed') return { mutant, isCaught: true, how: `${test.file} ${result}` };
    spentMs += test.processorMs;
    passed++;
  }
  const how =
    reaching.length === 0
      ? 'no test reaches it'
      : `${passed} of ${reaching.length} test files ran and passed`;
  return { mutant, isCaught: false, how };
}

const placeOf = ({ id, module, line }) => `${id} ${module}:${line}`;

function printSummary(verdicts) {
  for (const { mutant, how } of verdicts.filter(({ isCaught }) => !isCaught))
    print(`\n${placeOf(mutant)} (${how})\n  - ${mutant.original}\n  + ${mutant.changed}`);
  const share = some => `${some.filter(({ isCaught }) => isCaught).length} of ${some.length} caught`;
  print('');
  for (const name of AREA_NAMES) {
    const ofArea = verdicts.filter(({ mutant }) => areaOf(mutant.module).name === name);
    if (ofArea.length > 0) print(`${name}: ${share(ofArea)}`);
  }
  print(`all: ${share(verdicts)}`);
}

const flags = readFlags();
// Without these handlers, a signal would skip the removal of the workspace and leave the test running.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
installPackage(import.meta.dirname);
const workspace = new Workspace();
const mutants = await chooseMutants(workspace, flags);
print('measuring which code each test executes');
const tests = await measureTests(workspace, flags.area);
const verdicts = [];
for (const mutant of mutants) {
  const verdict = await judge(workspace, mutant, tests, flags.budgetMs);
  verdicts.push(verdict);
  print(`${verdict.isCaught ? 'caught  ' : 'SURVIVED'} ${placeOf(mutant)}: ${verdict.how}`);
}
printSummary(verdicts);
if (verdicts.some(({ isCaught }) => !isCaught)) process.exitCode = 1;
