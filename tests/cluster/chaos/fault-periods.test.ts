/**
 * Tests how the steps of a script determine the periods with a fault and the periods without a workload.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type Action, withoutTry } from '../../../src/cluster/chaos/language/command-table.ts';
import { parse } from '../../../src/cluster/chaos/language/parse.ts';
import { faultPeriods } from '../../../src/cluster/chaos/script/fault-periods.ts';
import type { ScriptStep } from '../../../src/cluster/chaos/script/run-script.ts';

const test = suite('faults of a script');

const END_MS = 1_000;

const stepsOf = (...commands: readonly string[]): ScriptStep[] =>
  commands.map((command, index) => ({
    line: index + 1,
    command,
    action: withoutTry(parse(command) as Action),
    atMs: index * 100,
    elapsedMs: 10,
    result: { kind: 'done', text: '' },
  }));

const periodsOf = (steps: readonly ScriptStep[]): string[] =>
  faultPeriods(steps, END_MS).map(({ kind, line, fromMs, toMs }) => `${kind} ${fromMs}-${toMs}: ${line}`);

test('a fault lasts until it is lifted, or to the end', () => {
  assert.equal(periodsOf(stepsOf('kill leader', 'put a b', 'revive all', 'partition 0 | 1,2')), [
    'kill 0-210: kill leader',
    'partition 300-1000: partition 0 | 1,2',
  ]);
});

test('each kind is lifted by its own command', () => {
  const steps = stepsOf(
    'pause 1',
    'edit 0 1 0.5',
    'disk 2 full',
    'clock 0 10s',
    'resume 1',
    'clock 0 0ms',
    'disk 2 ok',
    'reset',
  );
  assert.equal(periodsOf(steps), [
    'pause 0-410: pause 1',
    'drop 100-710: edit 0 1 0.5',
    'disk 200-610: disk 2 full',
    'clock 300-510: clock 0 10s',
  ]);
});

test('faults of clients end by themselves, with their healing, or at once', () => {
  const [first, ...steps] = stepsOf(
    'clients delay 20ms for 300ms',
    'clients lose reply of next set',
    'clients',
    'clients break',
    'clients heal',
  );
  const timed = { ...first, result: { kind: 'done', text: '', data: { forMs: 300 } } } as ScriptStep;
  assert.equal(periodsOf([timed, ...steps]), [
    'other 0-300: clients delay 20ms for 300ms',
    'other 100-410: clients lose reply of next set',
    'other 300-300: clients break',
  ]);
});

test('what failed, what only looks and what was only tried is no fault; what lasts as long as its command is', () => {
  const [failed, ...others] = stepsOf(
    'kill 9',
    'matrix',
    'try kill 0',
    'random kill every 1s for 2s',
    'restart 1',
  );
  const tried = others.map(step =>
    step.command === 'try kill 0'
      ? { ...step, result: { kind: 'done', text: 'any words', hasFailed: true } as const }
      : step,
  );
  const wrong = { ...failed, result: { kind: 'failed', text: '', code: 'node-down' } } as ScriptStep;
  assert.equal(periodsOf([wrong, ...tried]), [
    'other 300-310: random kill every 1s for 2s',
    'kill 400-410: restart 1',
  ]);
  assert.equal(periodsOf(stepsOf('try kill 0')), ['kill 0-1000: try kill 0']);
});

test('a command after try ends a fault as the plain command does', () => {
  for (const [fault = '', repair] of [
    ['clients lose reply of next set', 'clients heal'],
    ['clock 2 5s', 'clock 2 0ms'],
    ['disk 1 full', 'disk 1 ok'],
    ['clog 0 1', 'clog 0 1 off'],
  ]) {
    const periods = faultPeriods(stepsOf(fault, `try ${repair}`), END_MS);
    assert.equal(
      periods.map(({ line, toMs }) => [line, toMs]),
      [[fault, 110]],
    );
  }
});

test.run();
