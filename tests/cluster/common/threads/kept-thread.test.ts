/** Tests when a kept thread survives its task, and that the owner receives every message of the task in any case. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { KeptThread } from '../../../../src/cluster/common/threads/kept-thread.ts';
import type { ThreadTask } from '../../../../src/cluster/common/threads/thread-task.ts';
import { planted } from '../../../helpers/planted.ts';
import type { Behaviour } from './task-worker.ts';

const test = suite<{ thread: KeptThread }>('kept thread');
test.before.each(context => {
  context.thread = new KeptThread();
});
test.after.each(({ thread }) => thread.close());

interface Ended {
  readonly task: ThreadTask;
  readonly threadId: unknown;
  readonly later: readonly unknown[];
  readonly error: string | null;
}

/** Runs a task, and calls `finish` at its first message. */
function run(thread: KeptThread, data: Behaviour, finish = (task: ThreadTask) => task.end()): Promise<Ended> {
  const entry = new URL('./task-worker.ts', import.meta.url);
  const messages: unknown[] = [];
  let error: string | null = null;
  return new Promise(resolve => {
    const task = thread.start(
      { entry, name: 'task', resourceLimits: {}, data, ports: [] },
      {
        onMessage: message => {
          if (messages.push(message) === 1) finish(task);
        },
        onError: ({ message }) => {
          error = message;
        },
        onOutput: () => {},
        onExit: () => resolve({ task, threadId: messages[0], later: messages.slice(1), error }),
      },
    );
  });
}

test('the next task runs in the same thread, and the earlier task cannot end it', async ({ thread }) => {
  const first = await run(thread, 'ends');
  assert.deepEqual(first.later, ['last words']);
  const second = await run(thread, 'ends', task => {
    first.task.terminate();
    task.end();
  });
  assert.deepEqual([second.threadId, second.later], [first.threadId, ['last words']]);
  assert.equal((await run(thread, 'ends')).threadId, first.threadId);
});

test('a task that does not end loses its thread', async ({ thread }) => {
  const hanging = await run(thread, 'hangs');
  assert.notEqual((await run(thread, 'ends')).threadId, hanging.threadId);
});

test(
  'a crash reports the last message and the error, and the next task gets a new thread',
  planted(async ({ thread }) => {
    const crashed = await run(thread, 'crashes', () => {});
    assert.deepEqual([crashed.later, crashed.error], [['last words'], 'crashed on purpose']);
    assert.notEqual((await run(thread, 'ends')).threadId, crashed.threadId);
  }),
);

test('a thread runs one task at a time', async ({ thread }) => {
  const first = run(thread, 'ends');
  await assert.rejects(run(thread, 'ends'), /has not ended/);
  await first;
});

test.run();
