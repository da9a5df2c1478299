/**
 * Entry of the thread behind `raftkv-tui/test`. It runs a store and answers the calls of the test.
 *
 * @module
 */
import { workerData } from 'node:worker_threads';
import type { Interpreter } from '../src/cluster/chaos/interpreter.ts';
import { openGateway } from '../src/cluster/gateway/open-gateway.ts';
import { launchInThread } from '../src/cluster/node-worker/one-thread/launch-in-thread.ts';
import type { StoreSpec } from '../tools/try/test-store/entry/protocol.ts';
import { answerCalls } from '../tools/try/test-store/store/answer-calls.ts';
import type { Execute } from '../tools/try/test-store/store/client-calls.ts';
import { TestStore } from '../tools/try/test-store/store/test-store.ts';

let interpreter: Interpreter | null = null;

/** The interpreter is loaded with the first command, because most tests use none. */
const execute: Execute = async (control, line) => {
  const { createInterpreter } = await import('../src/cluster/chaos/interpreter.ts');
  interpreter ??= createInterpreter(control);
  return interpreter.execute(line);
};

const spec = JSON.parse(String(workerData)) as StoreSpec;
if (spec.target === null && spec.spawn === null) {
  answerCalls(new TestStore(spec, execute, launchInThread(openGateway)));
} else {
  // Most tests have a store of their own.
  void import('../tools/try/test-store/store/target-store.ts').then(({ TargetStore }) =>
    answerCalls(new TargetStore(spec, execute)),
  );
}
