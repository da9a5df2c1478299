/**
 * Tests the list of a program's commands, and the script of a schedule.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { scheduleOf, scriptOf } from '../../../tools/try/schedule.ts';
import { profilesIn } from '../../../tools/try/session/command-profile.ts';
import { Recording } from './verdict/findings/recording.ts';

const recording = new Recording().call(0, 'client setinfo LIB-NAME ioredis').call(1, 'get k');
for (let n = 0; n < 5; n++) recording.call(10 + n, `lpush jobs ${n}`);
recording.call(20, 'multi').call(20, 'incr n', { outcome: 'queued' }).call(21, 'exec');
const habits = profilesIn(recording.events);

test('faults aim at what the program does: a transaction counts where it is executed', () => {
  assert.equal(
    habits.map(({ command, calls, isWrite }) => [command, calls, isWrite]),
    [
      ['lpush', 5, true],
      ['exec', 1, true],
      ['get', 1, false],
    ],
  );
});

test('faults also aim at commands that only another server has', () => {
  const events = new Recording().call(1, 'json.set cart $ {}').call(2, 'client id').events;
  const relayed = events.map(event => (event.kind === 'call' ? { ...event, protocol: 2 as const } : event));
  assert.equal(profilesIn(relayed), [{ command: 'json.set', calls: 1, isWrite: true }]);
  assert.equal(profilesIn(events), [], 'this store has refused them');
});

test('a schedule becomes a script that can be run', () => {
  const schedule = scheduleOf(['clients break before reply of next lpush']);
  const script = parseScript(scriptOf(schedule, { nodes: 3, seed: 7, comment: 'why\n\nand how' }));
  assert.equal([script.nodes, script.seed, script.statements.length], [3, 7, 2]);
});

test.run();
