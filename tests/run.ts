/**
 * Runs every `*.test.js` next to this file and prints the totals at the end.
 *
 * The longest files start first, and files that mostly wait run next to others (`runner/fill-processors.ts`). Most files share processes
 * (`runner/test-queue.ts`). A file that forgets `.run()` fails, a file that hangs is
 * killed, and a leaked handle (such as a running worker) causes a timeout of its file.
 *
 * Tests of real clusters, sockets and terminals depend on a machine that other programs may be using. At the end, each failed file
 * therefore runs once more, with no other test at the same time. A file that passes then is reported with the output of its failure, and is
 * named again at the end. If more than `MAX_RERUNS` files have failed, that is no coincidence, and they are not run again.
 *
 * Usage: `npm test [-- FILTER …]`, `npm run test:long` for the long form of random tests, or `--programs` for tests that use other
 * programs. A file that prints nothing for `TEST_FILE_TIMEOUT_MS` (default 120000) counts as hanging. Each test prints when it has passed,
 * so a file with many tests can take longer on a slow machine.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fillProcessors } from './runner/fill-processors.js';
import { mentions, PARTS } from './runner/mentions.js';
import type { Result } from './runner/result.js';
import { withSourcePlaces } from './runner/source-places.js';
import { endAll, runInProcess } from './runner/test-process.js';
import { oneAfterTheOther, TestQueue } from './runner/test-queue.js';

const timeoutMs = Number(process.env.TEST_FILE_TIMEOUT_MS ?? 120_000);
const MAX_RERUNS = 4;
const part = PARTS[process.argv[2] ?? ''];
const filters = process.argv.slice(part === undefined ? 2 : 3);
const root = import.meta.dirname;

function testFiles(): string[] {
  return readdirSync(root, { recursive: true })
    .map(String)
    .filter(file => file.endsWith('.test.js'))
    .filter(file => part === undefined || mentions(part, root, join(root, file)))
    .filter(file => filters.length === 0 || filters.some(filter => file.includes(filter)))
    .sort();
}

function report(result: Result): void {
  const mark = result.verdict === '' ? 'ok  ' : 'FAIL';
  const skipped = result.skipped > 0 ? `, ${result.skipped} skipped` : '';
  const verdict = result.verdict === '' ? '' : ` (${result.verdict})`;
  const seconds = (result.elapsedMs / 1000).toFixed(1);
  process.stdout.write(
    `${mark} ${result.file} ${result.passed}/${result.total}${skipped} ${seconds} s${verdict}\n`,
  );
  if (result.verdict !== '') process.stdout.write(`${withSourcePlaces(result.output)}\n`);
  for (const line of result.output.split('\n')) {
    if (result.verdict === '' && line.startsWith('skipped: ')) process.stdout.write(`     ${line}\n`);
  }
}

async function runAll(files: readonly string[]): Promise<Result[]> {
  const results: Result[] = [];
  const tell = (result: Result): void => {
    results.push(result);
    report(result);
  };
  const queue = new TestQueue(root, files);
  await fillProcessors(() => {
    const next = queue.forOneProcess();
    return next === undefined ? undefined : runInProcess(root, next, timeoutMs, tell);
  });
  return results;
}

async function rerunFailed(results: readonly Result[]): Promise<readonly Result[]> {
  const failed = results.filter(({ verdict }) => verdict !== '');
  if (failed.length === 0 || failed.length > MAX_RERUNS) return results;
  const second = new Map<string, Result>();
  for (const { file } of failed) {
    process.stdout.write(`failed, runs once more alone: ${file}\n`);
    await runInProcess(root, oneAfterTheOther([file]), timeoutMs, result => {
      report(result);
      second.set(file, result);
    });
  }
  const healed = failed.filter(({ file }) => second.get(file)?.verdict === '').map(({ file }) => file);
  if (healed.length > 0) process.stdout.write(`passed only when run again: ${healed.join(', ')}\n`);
  return results.map(result => second.get(result.file) ?? result);
}

async function main(): Promise<void> {
  const results = await rerunFailed(await runAll(testFiles()));
  const sum = (of: (result: Result) => number): number =>
    results.reduce((total, result) => total + of(result), 0);
  const passed = sum(result => result.passed);
  const failed = sum(result => result.failed);
  const skipped = sum(result => result.skipped);
  process.stdout.write(`${passed} passed, ${failed} failed, ${skipped} skipped\n`);
  process.exitCode = failed > 0 || passed === 0 ? 1 : 0;
}

for (const [signal, code] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const) {
  process.on(signal, () => {
    endAll();
    process.exit(code);
  });
}
if (part === PARTS['--long']) process.env.RAFTKV_LONG_TESTS = '1';
await main();
