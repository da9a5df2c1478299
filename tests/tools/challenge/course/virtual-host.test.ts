/** Tests the steps in which virtual time passes, with a program that prints each step that it gets. No test here needs Go. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Watchdog } from '../../../../src/base/system/watchdog.ts';
import { openObserved } from '../../../../tools/challenge/course-hosts/observed-host.ts';
import { VirtualHost } from '../../../../tools/challenge/course-hosts/virtual-host.ts';
import type { Program } from '../../../../tools/challenge/program/program.ts';
import type { HostOptions, NodeHost } from '../../../../tools/challenge/scenes/node-host.ts';
import { runOnPosix } from '../../../helpers/needs-posix.ts';

const test = suite('virtual time');
const scratch = mkdtempSync(join(tmpdir(), 'raftkv-steps-'));
const watchdog = new Watchdog(scratch);
test.after(() => watchdog.end());

/** It prints the head of each step and repeats its messages. Then it asks for its next step after 100 ms. */
const ECHO = `
while read -r ms count && [ "$ms" != kill ]; do
  echo "step $ms $count"
  while [ "$count" -gt 0 ]; do read -r line; printf '%s\\n' "$line"; count=$((count - 1)); done
  echo 100
done`;
const program: Program = {
  ...{ text: 'echo', file: 'sh', args: ['-c', ECHO] },
  ...{ isForShell: false, directory: scratch, code: [] },
};

interface Seen {
  readonly steps: string[];
  readonly messages: string[];
}

async function seenIn(play: (host: NodeHost) => Promise<unknown>): Promise<Seen> {
  const seen: Seen = { steps: [], messages: [] };
  const options: HostOptions = {
    ...{ nodes: ['n0'], level: 'network', seed: 1 },
    listener: {
      onOutput: (_, line) => seen.messages.push(line),
      onLog: (_, line) => seen.steps.push(line),
      onEvidence: () => undefined,
      onExit: (_, text) => assert.unreachable(text),
      onGiveUp: assert.unreachable,
    },
  };
  const host = openObserved(
    program,
    options,
    inner => new VirtualHost({ ...inner, program, scratch, watchdog, onStuck: assert.unreachable }),
  );
  try {
    host.start('n0');
    await play(host);
    return seen;
  } finally {
    await host.close();
  }
}

test('a burst of messages arrives in order and in several steps, so that no step looks like an endless loop', async () => {
  const burst = Array.from({ length: 120 }, (_, number) => JSON.stringify({ number }));
  const { steps, messages } = await seenIn(host => {
    for (const line of burst) host.write('n0', line);
    return host.sleep(10);
  });
  assert.equal(steps, ['step 1 50', 'step 1 50', 'step 1 20']);
  assert.equal(messages, burst);
});

test('the clock of a paused node stands still', async () => {
  const { steps } = await seenIn(async host => {
    await host.sleep(31);
    host.pause('n0');
    host.write('n0', '{}');
    await host.sleep(5_000);
    host.resume('n0');
    await host.sleep(1);
  });
  assert.equal(steps, ['step 1 0', 'step 31 1']);
});

test('the scene gets a number for the encoded RPC, also if the student has a field of the same name', async () => {
  const { messages } = await seenIn(async host => {
    host.write('n0', '{"body":{"a":1,"gob":7,"term":2},"gob":0,"src":"n1"}');
    await host.sleep(1);
  });
  assert.equal(messages, ['{"body":{"a":1,"gob":7,"term":2},"gob":0,"src":"n1"}']);
});

runOnPosix(test, 'challenge needs process groups');
