/**
 * Runs test files one after the other in this process. The test runner names each file when this process asks for it.
 *
 * This process asks with `NEXT_MARK`, and reads the answer from `FILES_FD`. It asks when a separate process would have ended,
 * so a leaked handle causes a timeout of its file.
 *
 * @module
 */
import { readSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { pathToFileURL } from 'node:url';
import { forgetSecrets } from '../../src/base/text/secrets.ts';
import { processorMs } from './processor-time.ts';
import { FILES_FD, NEXT_MARK, PROCESSOR_LABEL, TEST_MARK } from './result.ts';

const MAX_PATH_BYTES = 4_096;

/** Makes uvu run the tests of a file only on request. */
const shared = globalThis as unknown as { UVU_DEFER: boolean; UVU_QUEUE: unknown[][] };
shared.UVU_DEFER = true;
const { exec } = await import('uvu');

// uvu has no hook for all suites, but it assigns the name of each test to this field of a suite's state.
Object.defineProperty(Object.prototype, '__test__', {
  set: (name: string) => void process.stdout.write(TEST_MARK + name + TEST_MARK),
});

let isRunning = false;
/** Processor time of this process when the current file began. */
let begunMs: number | undefined;

function printProcessorTime(): void {
  if (begunMs === undefined) return;
  process.stdout.write(`\n  ${PROCESSOR_LABEL}: ${Math.round(processorMs() - begunMs)}\n`);
  begunMs = undefined;
}

async function run(file: string): Promise<void> {
  shared.UVU_QUEUE.length = 0;
  shared.UVU_QUEUE.push([null]);
  forgetSecrets();
  isRunning = true;
  begunMs = processorMs();
  await import(pathToFileURL(file).href);
  // Other processes need the same modules, and should not wait until this one ends.
  flushCompileCache();
  if ((shared.UVU_QUEUE[0]?.length ?? 0) > 1) await exec();
  isRunning = false;
}

/** Waits for the path of the next file. It is empty if there is none. */
function nextFile(): string {
  process.stdout.write(NEXT_MARK);
  const bytes = Buffer.alloc(MAX_PATH_BYTES);
  return bytes.toString('utf8', 0, readSync(FILES_FD, bytes));
}

/**
 * Called when nothing keeps the process alive. If a file is still running, it waits for something that never happens, and the process ends.
 */
function goOn(): void {
  if (isRunning) {
    process.exitCode = 1;
    return;
  }
  printProcessorTime();
  const file = nextFile();
  // Node.js 26 exits if this handler leaves the event loop empty, although WebAssembly of the file is still being compiled.
  if (file !== '') setImmediate(() => void run(file));
}

process.on('beforeExit', goOn);
process.on('exit', printProcessorTime);
goOn();
