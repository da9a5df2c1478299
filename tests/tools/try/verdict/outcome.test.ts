/**
 * Tests when a run counts as ending like the runs without faults.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  differencesOf,
  differenceText,
  endsAsUsual,
  outcomeOf,
  type RunResult,
} from '../../../../tools/try/verdict/outcome.ts';
import { Recording } from './findings/recording.ts';

function ended(output: string, ...commands: readonly string[]): RunResult {
  const { events } = commands.reduce(
    (recording, command, at) => recording.call(at, command),
    new Recording(),
  );
  const end = { how: 'exited', exitCode: 0, elapsedMs: 1, output, leftProcesses: false } as const;
  return outcomeOf({ end, events });
}

const differenceOf = (outcome: RunResult, usual: readonly RunResult[]): string =>
  differenceText(differencesOf(outcome, usual), outcome, usual[0] ?? outcome);

test('a line counts only if all runs without faults agree on it', () => {
  assert.ok(endsAsUsual(ended('done\ntook 7 ms'), [ended('done\ntook 5 ms'), ended('done\ntook 6 ms')]));
  assert.not(endsAsUsual(ended('done\n9 jobs'), [ended('done\n10 jobs'), ended('done\n10 jobs')]));
});

test('the duration that a test runner prints is no result, and another number in brackets is one', () => {
  const usual = [ended('✔ sends\n2 passing (9ms)'), ended('✔ sends\n2 passing (9ms)')];
  assert.ok(endsAsUsual(ended('✔ sends (61ms)\n2 passing (1s)'), usual));
  assert.not(endsAsUsual(ended('locked (60s)'), [ended('locked (30s)'), ended('locked (30s)')]));
  assert.not(endsAsUsual(ended('sent (3 mails)'), [ended('sent (2 mails)'), ended('sent (2 mails)')]));
});

test('keys with random ids are counted, in whatever alphabet the ids are', () => {
  const usual = [ended('', 'set order:x7kq 1'), ended('', 'set order:9_Zt 1')];
  assert.match(
    differenceOf(ended('', 'set order:p0wm 1', 'set order:aa3b 1'), usual),
    'there are 2 keys like order:',
  );
});

test('a key that is left over is another result', () => {
  assert.not(endsAsUsual(ended('done', 'set pending 1'), [ended('done')]));
});

test('a program that prints and stores nothing shows no result', () => {
  assert.not(endsAsUsual(ended(''), [ended('')]));
  assert.ok(endsAsUsual(ended('', 'set done 1'), [ended('', 'set done 1')]));
});

test('a line in the place of another is named, and an additional line is not', () => {
  const usual = [ended('start\nadded')];
  assert.is(differenceOf(ended('start\nknown'), usual), 'the program printed “known” instead of “added”');
  assert.is(differenceOf(ended('start\nreconnecting\nbye'), usual), 'the program did not print “added”');
});

test('a field of one key is not mistaken for another key', () => {
  const usual = ended('', 'hset a text 1', 'set b 1');
  const { events } = new Recording().call(0, 'set b 1').call(1, 'set KEY 1');
  const renamed = events.map(event =>
    event.kind === 'call' ? { ...event, args: event.args.map(arg => arg.replace('KEY', 'a part')) } : event,
  );
  const end = { how: 'exited', exitCode: 0, elapsedMs: 1, output: '', leftProcesses: false } as const;
  assert.is(differenceOf(outcomeOf({ end, events: renamed }), [usual]), 'text is missing in a at the end');
});

test.run();
