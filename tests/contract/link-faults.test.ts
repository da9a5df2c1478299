/** Tests what follows from the table of link faults. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { faultChangeOf } from '../../src/cluster/chaos/fault-change.ts';
import { parse } from '../../src/cluster/chaos/language/parse.ts';
import { REORDER_LAG_MS } from '../../src/cluster/router/router-link.ts';
import {
  isPerfect,
  LINK_FAULT_NAMES,
  type LinkFaults,
  linkSettings,
  longestDelayMs,
  outOfRange,
  PERFECT_LINK,
  setFields,
  sharedByBoth,
  strongerOf,
} from '../../src/contract/link-faults.ts';
import { RouterHarness, range } from '../cluster/router-harness.ts';

const FAULTY: LinkFaults = {
  drop: 0.5,
  delayMs: 20,
  jitterMs: 5,
  duplicate: 0.1,
  reorder: 0.2,
  bytesPerSecond: 1_000,
  clogged: true,
  filtered: ['Heartbeat'],
};

const linesOf = (wanted: LinkFaults, now: LinkFaults): readonly string[] =>
  linkSettings(wanted, now).map(({ name, value }) => `${name} 0 1 ${value}`);

test('each field alone makes a link imperfect, and one command sets it', () => {
  assert.ok(isPerfect(structuredClone(PERFECT_LINK)));
  for (const [field, value] of Object.entries(FAULTY)) {
    const faults = { ...PERFECT_LINK, [field]: value };
    assert.not(isPerfect(faults), field);
    assert.equal(setFields(faults), { [field]: value });
    assert.is(linkSettings(faults).length, 1, field);
  }
});

test('the commands that set and remove all faults are those of the language', () => {
  const setting = linesOf(FAULTY, PERFECT_LINK);
  const removing = linesOf(PERFECT_LINK, FAULTY);
  assert.equal(removing, [
    'edit 0 1 0',
    'delay 0 1 0ms 0ms',
    'duplicate 0 1 0',
    'reorder 0 1 0',
    'bandwidth 0 1 off',
    'clog 0 1 off',
    'filter 0 1 Heartbeat off',
  ]);
  for (const lines of [setting, removing]) {
    assert.equal(
      lines.map(line => parse(line)?.kind),
      LINK_FAULT_NAMES,
    );
  }
  assert.equal(linesOf(FAULTY, structuredClone(FAULTY)), []);
});

test('overlapping faults give the stronger value of each field, and two links share the weaker one', () => {
  const one: LinkFaults = {
    ...PERFECT_LINK,
    drop: 0.5,
    delayMs: 20,
    filtered: ['Heartbeat', 'AppendEntries'],
  };
  const other: LinkFaults = {
    ...PERFECT_LINK,
    drop: 0.1,
    jitterMs: 5,
    clogged: true,
    filtered: ['Heartbeat'],
  };
  assert.equal(strongerOf(one, other), { ...one, jitterMs: 5, clogged: true });
  assert.equal(setFields(sharedByBoth(one, other)), { drop: 0.1, filtered: ['Heartbeat'] });
});

test('every fault is stronger than none, and of two values the stronger one holds messages longer', () => {
  assert.equal([strongerOf(FAULTY, PERFECT_LINK), strongerOf(PERFECT_LINK, FAULTY)], [FAULTY, FAULTY]);
  assert.ok(isPerfect(sharedByBoth(FAULTY, PERFECT_LINK)) && isPerfect(sharedByBoth(PERFECT_LINK, FAULTY)));
  for (const [field, value] of Object.entries(FAULTY)) {
    if (typeof value !== 'number') continue;
    const half = { ...FAULTY, [field]: value / 2 };
    const delays = [longestDelayMs(FAULTY), longestDelayMs(half)];
    assert.is(longestDelayMs(strongerOf(FAULTY, half)), Math.max(...delays), `"stronger" of ${field}`);
    assert.is(longestDelayMs(sharedByBoth(FAULTY, half)), Math.min(...delays), `"shared" of ${field}`);
  }
});

test('each field changes what a link delivers, and no message stays held when the fault ends', () => {
  const sent = range(100);
  for (const [field, value] of Object.entries(FAULTY)) {
    const harness = new RouterHarness(2, 1);
    harness.router.setFaults(0, 1, { [field]: value });
    harness.send(0, 1, sent);
    assert.is.not(harness.delivered.length, sent.length, `${field} has no effect in the router`);
    harness.router.setFaults(0, 1, PERFECT_LINK);
    if (field === 'reorder') harness.advance(REORDER_LAG_MS);
    assert.is(harness.router.held.sentBy(0).length, 0, `messages stay held: "holdsMs" must count ${field}`);
  }
});

test('the lower bandwidth is the stronger one', () => {
  const [slow, fast] = [
    { ...PERFECT_LINK, bytesPerSecond: 10 },
    { ...PERFECT_LINK, bytesPerSecond: 20 },
  ];
  assert.equal([strongerOf(fast, slow), sharedByBoth(slow, fast)], [slow, fast]);
});

test('a number outside its range is named with its limit', () => {
  assert.is(outOfRange(FAULTY), null);
  assert.equal(outOfRange({ reorder: 1.5 }), { field: 'reorder', max: 1 });
  assert.equal(outOfRange({ jitterMs: -1 }), { field: 'jitterMs', max: 3_600_000 });
  assert.equal(outOfRange({ drop: Number.NaN }), { field: 'drop', max: 1 });
});

test('the parser tells a test which faults its line changes', () => {
  for (const line of [...linesOf(FAULTY, PERFECT_LINK), 'heal', 'try LOSS 0 1 0.5', 'filter * * own_type'])
    assert.equal(faultChangeOf(line), { of: 'links' }, line);
  assert.equal(faultChangeOf('kill 1,3'), { of: 'nodes', fault: 'kill', isSet: true, nodes: [1, 3] });
  assert.equal(faultChangeOf('try revive all'), { of: 'nodes', fault: 'kill', isSet: false, nodes: null });
  assert.equal(faultChangeOf('pause 0,leader'), { of: 'nodes', fault: 'pause', isSet: true, nodes: null });
  assert.equal(faultChangeOf('resume 2'), { of: 'nodes', fault: 'pause', isSet: false, nodes: [2] });
  assert.equal(faultChangeOf('speed 0.5'), { of: 'speed' });
  for (const line of ['seed 4', 'wait until converged within 1s', 'no such command'])
    assert.equal(faultChangeOf(line), { of: 'nothing' }, line);
});

test.run();
