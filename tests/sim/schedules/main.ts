/**
 * `npm run test:schedules -- [--seconds N] [--from SEED] [--only cores|drivers]` plays hostile schedules until one breaks a rule. Cores and
 * drivers share the processor time.
 *
 * @module
 */

import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { print, printError } from '../../../src/base/console/terminal.js';
import { play, SUBJECT_NAMES } from './play.js';

const text = { type: 'string' } as const;
const { values } = parseArgs({ options: { seconds: text, from: text, only: text } });
const seconds = Number(values.seconds ?? 120);
const from = Number(values.from ?? randomInt(1e9));
const lanes = SUBJECT_NAMES.filter(name => name === (values.only ?? name)).map(name => ({
  name,
  count: 0,
  seconds: 0,
}));
const usedSeconds = (): number => process.cpuUsage().user / 1e6;

if (lanes.length === 0 || !(seconds >= 0) || !Number.isInteger(from)) {
  printError('usage: npm run test:schedules -- [--seconds N] [--from SEED] [--only cores|drivers]');
  process.exit(2);
}

do {
  const lane = lanes.reduce((a, b) => (a.seconds <= b.seconds ? a : b));
  const seed = from + lane.count++;
  const before = usedSeconds();
  const { violation } = play(lane.name, seed);
  lane.seconds += usedSeconds() - before;
  if (violation !== null) {
    print(
      `FAIL after ${usedSeconds().toFixed(1)} s of processor time: ${violation.kind}\n  ${violation.message}`,
    );
    print(`  repeat: npm run test:schedules -- --only ${lane.name} --from ${seed} --seconds 0`);
    process.exit(1);
  }
} while (usedSeconds() < seconds);

print(
  `PASS: ${lanes.map(({ name, count }) => `${count} schedules of ${name}`).join(' and ')}, from seed ${from}`,
);
