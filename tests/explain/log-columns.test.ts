import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type LogColumn, type LogOutline, logColumns, termIn } from '../../src/explain/view/log-columns.ts';
import { fc } from '../helpers/properties.ts';

const log = (last: number, commit: number, ...shape: number[]): LogOutline => ({
  first: 1,
  last,
  commit,
  shape,
});
const indexesOf = (columns: readonly LogColumn[]): number[] =>
  columns.flatMap(column => (column.kind === 'entry' ? [column.index] : []));
const written = (columns: readonly LogColumn[]): string =>
  columns.map(column => (column.kind === 'entry' ? column.index : '…')).join(' ');

test('equal logs show their newest entries, without a fold', () => {
  const logs = [log(500, 500, 1, 1, 200, 2), log(500, 499, 1, 1, 200, 2)];
  assert.is(written(logColumns(logs, { width: 5, foldWidth: 1 })), '496 497 498 499 500');
});

test('empty logs have no columns', () => {
  assert.equal(logColumns([log(0, 0)], { width: 5, foldWidth: 1 }), []);
});

test('all uncommitted entries of a partitioned leader stay in view while the others write on', () => {
  const logs = [log(26, 20, 1, 1), log(900, 900, 1, 1, 21, 2), log(900, 900, 1, 1, 21, 2)];
  assert.is(
    written(logColumns(logs, { width: 16, foldWidth: 1 })),
    '19 20 21 22 23 24 25 26 27 … 895 896 897 898 899 900',
  );
});

test('uncommitted entries stay in view although the other logs no longer report that stretch', () => {
  const logs = [log(26, 20, 1, 1), { first: 869, last: 900, commit: 900, shape: [869, 2] }];
  const shown = indexesOf(logColumns(logs, { width: 16, foldWidth: 1 }));
  for (let index = 21; index <= 26; index++) assert.ok(shown.includes(index), `entry ${index}`);
});

test('a pinned index comes first, also behind the end of the logs', () => {
  const columns = logColumns([log(50, 50, 1, 1)], { width: 5, foldWidth: 1, pinned: [7, 51] });
  assert.is(written(columns), '7 … 49 50 51');
});

/** Logs that share a beginning, and then go on in a term of their own. */
const forkedLogs = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 300 }), fc.nat(300), fc.nat(20)), { minLength: 1, maxLength: 5 })
  .map(rows =>
    rows.map(([shared, own, open], at) =>
      log(shared + own, Math.max(0, shared - open), 1, 1, ...(own > 0 ? [shared + 1, at + 2] : [])),
    ),
  );

test('the columns fit, and cover each index between the first and the last one exactly once', async () => {
  await fc.assert(
    fc.property(forkedLogs, fc.integer({ min: 3, max: 80 }), (logs, width) => {
      const widthOf = (index: number): number => (index % 7 === 0 ? 3 : 1);
      const columns = logColumns(logs, { width, foldWidth: 2, widthOf });
      let [next, used] = [indexesOf(columns)[0], 0];
      for (const column of columns) {
        assert.is(column.kind === 'entry' ? column.index : column.from, next);
        next = (column.kind === 'entry' ? column.index : column.to) + 1;
        used += column.kind === 'entry' ? widthOf(column.index) : 2;
      }
      assert.ok(used <= width);
      assert.is(next, Math.max(...logs.map(({ last }) => last)) + 1);
    }),
  );
});

test('the end of each log and the first difference of each pair of logs are in view', async () => {
  await fc.assert(
    fc.property(forkedLogs, logs => {
      const shown = indexesOf(logColumns(logs, { width: 20, foldWidth: 1 }));
      for (const one of logs) {
        assert.ok(shown.includes(one.last));
        for (const other of logs) {
          let index = 1;
          while (index <= one.last && termIn(one, index) === termIn(other, index)) index++;
          if (index <= Math.min(one.last, other.last)) assert.ok(shown.includes(index));
        }
      }
    }),
  );
});

test.run();
