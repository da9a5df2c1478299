/**
 * Runs the real terminal program under load, and measures its memory for ten minutes after its histories are full.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { KEPT_MS } from '../../tui/activities/timeline/time-line.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { MAX_GROWTH_AN_HOUR, PROOF, soak } from './live-soak.ts';

const minutes = 10;
const steps = 20;
const stepMs = (minutes * 60_000) / steps;
const say = (text: string): void => void process.stdout.write(`${text}\n`);

test('neither the heap nor the number of handles keeps growing', async () => {
  const { first, last, growthAnHour, frames, header } = await soak({
    port: await freePorts(10),
    nodes: 10,
    load: 200,
    // The timeline is the history that fills up last. It drops its first moments some seconds after they expire.
    warmUpSteps: Math.ceil(KEPT_MS / stepMs) + 1,
    stepMs,
    steps,
    tell: say,
  });
  say(header.trim());
  say(`handles at first ${JSON.stringify(first.handles)}, at last ${JSON.stringify(last.handles)}`);
  say(
    `resident ${Math.round(first.residentBytes / 2 ** 20)} MB, then ${Math.round(last.residentBytes / 2 ** 20)} MB`,
  );
  say(
    `${frames} frames in ${minutes} minutes; heap grows by ${(growthAnHour / 2 ** 20).toFixed(2)} MB an hour`,
  );
  const hasMoreHandles = Object.entries(last.handles).some(
    ([kind, count]) => kind !== 'Timeout' && kind !== 'Immediate' && count > (first.handles[kind] ?? 0) + 1,
  );
  assert.ok(growthAnHour <= MAX_GROWTH_AN_HOUR, 'the heap grows');
  assert.ok(!hasMoreHandles, 'the handles grow');
  assert.match(header, PROOF);
});

test.run();
