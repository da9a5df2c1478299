/**
 * Tests which call of a run counts as raced, its table, and the lines that repeat it.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from '../../../src/cluster/chaos/language/parse.ts';
import type { ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { raceIn } from '../../../tools/try/search/race.ts';
import { replayFaults } from '../../../tools/try/search/replay-faults.ts';
import { Recording } from './verdict/findings/recording.ts';

function faultsOf(line: string): readonly ClientFault[] {
  const action = parse(`clients ${line}`);
  return action?.kind === 'clients-fault' ? [{ ...action, clients: {}, id: 1, setAtMs: 0 }] : [];
}

const cellsOf = (table: readonly string[]): readonly string[] =>
  table.map(row => row.replace(/ +/g, ' ').trim());

/** Two processes have had a SET held for 400 ms. The awaited call has overtaken neither. */
const HELD_TWICE: readonly RecordedEvent[] = new Recording()
  .call(0, 'get status', { told: '"running"' })
  .call(100, 'del status', { connection: 2 })
  .call(410, 'set waiting yes')
  .call(600, 'set alive yes', { connection: 3 })
  .events.map(event =>
    event.kind === 'call' && event.args[0] === 'set'
      ? { ...event, held: { fault: 1, forMs: 400, isOvertaken: false, overtakers: 0 } }
      : event,
  );

test('of the calls that a hook holds in several processes, the one with a conflict has raced', () => {
  const injections = faultsOf('hold request at next set until ttl alive within 400ms');
  assert.equal(cellsOf(raceIn({ events: HELD_TWICE, injections }, 'race')), [
    'connection 1 │ connection 2',
    'GET status → "running" │',
    '… SET is on its way │',
    '│ DEL status → OK',
    'SET waiting yes → OK │',
  ]);
  assert.equal(replayFaults(injections, HELD_TWICE), [
    ['clients hold next set waiting until 1st del within 10s'],
  ]);
});

test('requests that overlap without a held call get a column each, for the key of the finding', () => {
  const [other, none] = [{ connection: 2 }, { told: '(nil)' }];
  const recording = new Recording();
  for (const key of ['page', 'sum']) {
    recording.call(0, `get ${key}`, none).call(0, `get ${key}`, { ...other, ...none });
    recording.call(5, `set ${key} 1`).call(5, `set ${key} 2`, other);
  }
  const run = { events: recording.events, injections: [] };
  assert.equal(cellsOf(raceIn(run, 'lost-update', 'sum')), [
    'connection 1 │ connection 2',
    'GET sum → (nil) │',
    '│ GET sum → (nil)',
    'SET sum 1 → OK │',
    '│ SET sum 2 → OK',
  ]);
  assert.equal(raceIn(run, 'sent-twice', 'sum'), []);
});

test('requests do not overlap if they take turns, read again, or write with a script', () => {
  const other = { connection: 2 };
  const interrupted = (): Recording => new Recording().call(0, 'get sum').call(1, 'set sum 1', other);
  for (const { events } of [
    new Recording()
      .call(0, 'get sum')
      .call(1, 'set sum 1')
      .call(2, 'get sum', other)
      .call(3, 'set sum 2', other),
    interrupted().call(2, 'get sum').call(3, 'set sum 2'),
    interrupted().call(2, 'eval script 1 sum'),
    new Recording().call(0, 'get sum').call(1, 'set sum 1').call(2, 'set sum 2', other).call(3, 'set sum 3'),
  ])
    assert.equal(raceIn({ events, injections: [] }, 'race'), []);
});

test('a call that waits while another fault takes effect has not raced', () => {
  const injections = faultsOf('cause outage at next set');
  assert.equal(raceIn({ events: HELD_TWICE, injections }, 'check-failed'), []);
});

test('a late reply shows the writes that have outdated it, unless the finding has another cause', () => {
  const other = { connection: 2 };
  const { events } = new Recording()
    .call(0, 'get done', { fault: 1, told: '(nil)' })
    .call(50, 'get done', other)
    .call(60, 'set log 1', other)
    .call(70, 'set done 1', other)
    .call(600, 'del done', other);
  const run = { events, injections: faultsOf('delay 500ms of next get') };
  assert.equal(cellsOf(raceIn(run, 'check-failed')), [
    'connection 1 │ connection 2',
    'GET done → (nil) │',
    '… its reply is on its way │',
    '│ SET done 1 → OK',
    '… its reply arrives │',
  ]);
  assert.equal(raceIn(run, 'crossed-reply'), []);
  assert.equal(raceIn({ ...run, events: events.slice(0, 3) }, 'check-failed'), []);
});

test.run();
