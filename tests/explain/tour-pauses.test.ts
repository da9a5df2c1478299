import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { describeEvent } from '../../src/explain/replay/describe-event.ts';
import { parseTrace } from '../../src/explain/replay/trace-events.ts';

const SPEED = { code: 'command', kind: 'fault', source: 'tui', action: 'speed', isTry: false, failure: null };

function isListed(fields: object): boolean {
  const [event] = parseTrace(JSON.stringify({ t: 0, node: -1, ev: 'told', kind: 'fault', ...fields }));
  assert.ok(event);
  return describeEvent(event) !== null;
}

test('a replay leaves out the pauses of the tour, whatever their line says', () => {
  assert.not.ok(isListed({ detail: { ...SPEED, line: 'halt', clocks: 'real-clocks' } }));
  assert.ok(isListed({ detail: { ...SPEED, line: 'speed 0', clocks: null } }));
  assert.ok(isListed({ detail: { ...SPEED, source: 'script', line: 'halt', clocks: 'real-clocks' } }));
});

test('the traces of older versions lose their pauses too', () => {
  assert.not.ok(isListed({ detail: { ...SPEED, line: 'speed 0 real-clocks' } }));
  assert.not.ok(isListed({ text: 'tui: speed 0 real-clocks' }));
  assert.ok(isListed({ detail: { ...SPEED, line: 'speed 0' } }));
});

test.run();
