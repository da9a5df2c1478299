/** Tests that files with extreme numbers or sizes give the right result or a refusal. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseMatrix } from '../../src/base/config/matrix-file.ts';
import { HistoryError } from '../../src/harness/history/history.ts';
import { parsePlan } from '../../src/sim/plan/plan-file.ts';
import { readForeignHistory } from './history/read-foreign.ts';

const test = suite('extreme files');

const writeOf = (value: string): string =>
  ['invoke', 'ok'].map(type => `{"process":0,"type":"${type}","f":"write","value":${value}}`).join('\n');
const read = (value: string): string => JSON.stringify(readForeignHistory(writeOf(value), 'json-events'));

test('integers of 64 bits in a JSON history keep every digit', () => {
  assert.match(read('9007199254740993'), '9007199254740993');
  assert.match(read('-1790000000000000001'), '-1790000000000000001');
  assert.match(read('"a \\" 1790000000000000001"'), ' 1790000000000000001');
  assert.match(read('0.12345678901234566'), '0.12345678901234566');
});

test('deep nesting in a JSON history is a mistake of the file', () => {
  const deep = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
  assert.throws(
    () => read(deep),
    (error: unknown) => error instanceof HistoryError && /brackets/.test(error.message),
  );
});

test('a plan with too many nodes or clients is refused', () => {
  assert.throws(
    () => parsePlan('{"version":1,"nodes":3000}'),
    /plan\.nodes: expected at most 255, found 3000/,
  );
  assert.throws(() => parsePlan('{"version":1,"nodes":250,"spares":6}'), /plan\.spares: expected at most 5/);
  const numbers = [
    'seed',
    'tickMs',
    'safetyMs',
    'syncMs',
    'turnDelayMs',
    'snapshotEntries',
    'tailEntries',
    'messageBytes',
  ];
  const network = { encoded: false, minMs: 1, meanMs: 1, drop: 0, duplicate: 0, reorder: 0, reorderMs: 0 };
  const plan = {
    ...Object.fromEntries(numbers.map(name => [name, 1])),
    version: 1,
    nodes: 3,
    spares: 0,
    electionTicks: 10,
    network,
  };
  assert.throws(
    () => parsePlan(JSON.stringify({ ...plan, workload: { clients: 2e7 } })),
    /clients: expected at most/,
  );
});

test('a matrix far beyond the largest cluster is refused before it is parsed', () => {
  assert.throws(() => parseMatrix(`${'0 '.repeat(600)}\n`.repeat(600)), /expected at most 255 rows/);
});

test.run();
