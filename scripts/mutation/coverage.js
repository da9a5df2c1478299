/**
 * Finds out which code a test file executes, and what the file costs. The result is kept until a module that the test loads changes.
 *
 * @module
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { processorMs } from '../../tests/runner/processor-time.ts';
import { runTest } from './run-test.js';
import { areaOf } from './scope.js';
import { digestOf, recall, remember } from './workspace.js';

const LIMITS = { processorMs: 300_000, elapsedMs: 600_000 };

/** Returns the modules that one process or thread has loaded, with the blocks of each module in scope. */
function readRecording(workspace, path) {
  const prefix = `${pathToFileURL(workspace.root).href}/`;
  // A process that was killed while it wrote leaves half a file.
  const scripts = tryJson(readFileSync(path, 'utf8'))?.result ?? [];
  return scripts
    .filter(({ url }) => url.startsWith(prefix))
    .map(({ url, functions }) => {
      const module = url.slice(prefix.length);
      const ranges = areaOf(module) === undefined ? [] : functions.flatMap(each => each.ranges);
      return {
        module,
        blocks: ranges.map(({ startOffset, endOffset, count }) => [startOffset, endOffset, count]),
      };
    });
}

function tryJson(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

async function measure(workspace, file) {
  const folder = mkdtempSync(join(workspace.root, 'coverage-'));
  const begun = { elapsedMs: performance.now(), processorMs: processorMs() };
  if ((await runTest(workspace, file, LIMITS, { NODE_V8_COVERAGE: folder })) !== 'passed') return null;
  const cost = {
    elapsedMs: performance.now() - begun.elapsedMs,
    processorMs: processorMs() - begun.processorMs,
  };
  const scripts = readdirSync(folder).flatMap(name => readRecording(workspace, join(folder, name)));
  rmSync(folder, { recursive: true });
  const loaded = [...new Set(scripts.map(({ module }) => module))];
  const recordings = scripts.filter(({ blocks }) => blocks.length > 0);
  return { file, loaded, digest: workspace.digest(loaded), recordings, ...cost };
}

/** Returns null if the test fails without a mutant. */
export async function coverageOf(workspace, file) {
  const name = `blocks-${digestOf(file)}`;
  const known = recall(name);
  if (known !== undefined && known.digest === workspace.digest(known.loaded)) return known;
  const measured = await measure(workspace, file);
  return measured === null ? null : remember(name, measured);
}

/** The smallest block around a place decides whether the place was executed. */
function isExecuted(blocks, place) {
  const around = blocks.filter(([from, to]) => from <= place && place < to);
  const [smallest] = around.sort((one, other) => one[1] - one[0] - (other[1] - other[0]));
  return smallest !== undefined && smallest[2] > 0;
}

/** Whether a process or thread of a test executes the place of a mutant. */
export const reaches = ({ recordings }, mutant) =>
  recordings.some(({ module, blocks }) => module === mutant.module && isExecuted(blocks, mutant.start));
