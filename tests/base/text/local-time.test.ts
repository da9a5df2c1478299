/** @module Tests how moments are printed and read in a time zone. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { localTime, parseTime, repetitionOf } from '../../../src/base/text/local-time.ts';

process.env.TZ = 'America/St_Johns';
const NOW_MS = Date.parse('2027-03-01T22:00:00-03:30');
const read = (text: string): string | null => {
  const timeMs = parseTime(text, NOW_MS);
  return timeMs === null ? null : localTime(timeMs);
};

test('a time of day is its last occurrence, and a time without an offset is local', () => {
  assert.equal(read('9:05'), '2027-03-01T09:05:00.000-03:30');
  assert.equal(read('22:00:01'), '2027-02-28T22:00:01.000-03:30');
  assert.equal(read('01:00Z'), '2027-03-01T21:30:00.000-03:30');
  assert.equal(read('2027-01-31 14:05'), '2027-01-31T14:05:00.000-03:30');
  assert.equal(read('2027-01-31T14:05:00.25+0100'), '2027-01-31T09:35:00.250-03:30');
  assert.equal(parseTime(localTime(NOW_MS - 1), NOW_MS), NOW_MS - 1);
});

test('any other text is no time', () => {
  for (const text of [
    '',
    '24:00',
    '14:60',
    '14.05',
    '2027-01-31',
    '2027-02-30T14:05',
    '2027-13-01T14:05',
    'now',
  ])
    assert.equal(read(text), null, text);
});

test('an age counts back from now', () => {
  const ages = ['90s', '10m', '10 minutes ago', '1.5h', '10', '10ms'].map(text =>
    parseTime(text, 10_000_000),
  );
  assert.deepEqual(ages, [9_910_000, 9_400_000, 9_400_000, 4_600_000, null, null]);
});

test('a local time comes twice when daylight saving time ends', () => {
  const again = (text: string) => repetitionOf(text, parseTime(text, NOW_MS) ?? 0);
  assert.equal(again('2026-11-01 01:30'), Date.parse('2026-11-01T01:30-03:30'));
  for (const text of ['2026-11-01 00:30', '2026-11-01 02:00', '2026-11-01T01:30-02:30', '2026-03-08 01:30'])
    assert.equal(again(text), null, text);
});

test.run();
