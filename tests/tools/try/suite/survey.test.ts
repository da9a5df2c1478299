/**
 * Tests that the first run of a suite does not wait for a runner that an open client keeps alive.
 *
 * @module
 */
import { once } from 'node:events';
import { mkdtempDisposableSync, symlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { RunnerMessage } from '../../../../tools/try/suite/protocol.ts';
import { survey } from '../../../../tools/try/suite/survey.ts';
import { runOnPosix } from '../../../helpers/needs-posix.ts';

const test = suite('survey of a suite');

const STALLED_MS = 20;

/** Plays a runner with one test, which then stays connected. Returns whether it was asked to end. */
async function isEndedAfter(error: string | null, isInFile: boolean, exits = false): Promise<boolean> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-survey-'));
  if (isInFile) symlinkSync(String(process.pid), join(folder.path, 'turn'));
  const messages: readonly RunnerMessage[] = [
    {
      kind: 'begin',
      file: '/shop.test.js',
      name: 'reads',
      timeoutMs: 0,
      language: 'node',
      isRepeatable: true,
      hasFixedTimeout: false,
    },
    { kind: 'end', error, hasTimedOut: false },
  ];
  const run = async (stalled: AbortSignal) => {
    const socket = connect(join(folder.path, 'socket')).on('error', () => {});
    for (const message of exits ? messages.slice(0, 1) : messages) {
      socket.write(`${JSON.stringify(message)}\n`);
      await once(socket, 'data');
    }
    if (exits) await once(socket.end().resume(), 'close');
    // This timer is set later than that of the survey, in the same process.
    await sleep(2 * STALLED_MS);
    socket.destroy();
    return { events: [], isEnded: stalled.aborted };
  };
  return (await survey({ folder: folder.path, planSuite: () => {} }, run, STALLED_MS)).whole.isEnded;
}

test('a runner that stays silent after a failed test, or after its file, is ended', async () => {
  assert.equal([await isEndedAfter('on purpose', true), await isEndedAfter(null, false)], [true, true]);
});

test('a file whose tests have passed may take its time', async () => {
  assert.is(await isEndedAfter(null, true), false);
});

test('the command may go on after its runner has exited', async () => {
  assert.is(await isEndedAfter(null, false, true), false);
});

runOnPosix(test, 'try needs Unix sockets');
