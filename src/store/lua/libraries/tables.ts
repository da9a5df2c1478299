/**
 * The `table` library.
 *
 * @module
 */

import type { ArgumentReader } from '../arguments.ts';
import { isTrue, typeName } from '../operations.ts';
import type { LuaTable } from '../value.ts';
import { first, NOTHING, type Value } from '../value.ts';
import { libraryOf, SLOW_CALL_STEPS } from './library.ts';
import { heapSorted, mergeSorted, quickSorted } from './sorting.ts';

export function tableLibrary(reader: ArgumentReader): LuaTable {
  const { operations } = reader;
  const { machine } = operations;

  return libraryOf({
    concat: args => {
      const table = reader.table(args, 0);
      const separator = reader.optionalText(args, 1, '');
      const from = reader.optionalInteger(args, 2, 1);
      const to = args[3] === undefined ? table.length : reader.integer(args, 3);
      const pieces: string[] = [];
      for (let at = from; at <= to; at++) {
        const value = table.get(at);
        const piece = reader.operations.toText(value);
        if (piece === undefined) {
          throw machine.error(`invalid value (${typeName(value)}) at index ${at} in table for 'concat'`);
        }
        machine.takeSteps(1);
        machine.takeBytes(piece.length + separator.length);
        pieces.push(piece);
      }
      return pieces.join(separator);
    },
    foreach: args => {
      const table = reader.table(args, 0);
      for (let place = 0; place < table.placeCount; place++) {
        const value = table.valueAt(place);
        if (place % 16 === 15) machine.chargeSteps(1);
        if (value === undefined) continue;
        const answer = first(operations.callBack(args[1], [table.keyAt(place), value]));
        if (answer !== undefined) return answer;
      }
      return NOTHING;
    },
    foreachi: args => {
      const table = reader.table(args, 0);
      const { length } = table;
      for (let at = 1; at <= length; at++) {
        const answer = first(operations.callBack(args[1], [at, table.get(at)]));
        if (answer !== undefined) return answer;
      }
      return NOTHING;
    },
    getn: args => reader.table(args, 0).length,
    insert: args => {
      const table = reader.table(args, 0);
      const end = table.length + 1;
      if (args.length === 2) {
        operations.rawSet(table, end, args[1]);
        return NOTHING;
      }
      if (args.length !== 3) throw machine.error("wrong number of arguments to 'insert'");
      const at = reader.integer(args, 1);
      // `>>>` wraps at 2^32, and so did the steps of a legacy run. The loop would never have ended for the largest distances.
      if (end - at >= (machine.isLegacy ? 2 ** 40 : 2 ** 32)) throw machine.outOfSteps();
      machine.takeSteps(Math.max(end - at, 0) >>> 2);
      for (let place = Math.max(end, at); place > at; place--)
        operations.rawSet(table, place, table.get(place - 1));
      operations.rawSet(table, at, args[2]);
      return NOTHING;
    },
    maxn: args => {
      const table = reader.table(args, 0);
      let largest = 0;
      for (let place = 0; place < table.placeCount; place++) {
        const key = table.keyAt(place);
        if (typeof key === 'number' && key > largest && table.valueAt(place) !== undefined) largest = key;
      }
      machine.takeSteps(table.placeCount >>> 2);
      return largest;
    },
    remove: args => {
      const table = reader.table(args, 0);
      const end = table.length;
      const at = reader.optionalInteger(args, 1, end);
      if (at < 1 || at > end) return NOTHING;
      const removed = table.get(at);
      machine.takeSteps((end - at) >>> 2);
      for (let place = at; place < end; place++) operations.rawSet(table, place, table.get(place + 1));
      operations.rawSet(table, end, undefined);
      return removed;
    },
    setn: () => {
      throw machine.error("'setn' is obsolete");
    },
    sort: args => {
      const table = reader.table(args, 0);
      const by = args[1];
      if (by !== undefined && typeName(by) !== 'function') throw reader.wrongType(args, 1, 'function');
      const isLess =
        by === undefined
          ? (a: Value, b: Value) => operations.lessThan(a, b)
          : (a: Value, b: Value) => isTrue(first(operations.callBack(by, [a, b])));
      const values = table.array.slice(0, table.length);
      machine.surcharge(SLOW_CALL_STEPS);
      machine.takeBytes(16 * values.length);
      const compare = (a: Value, b: Value): boolean => {
        machine.takeSteps(1);
        return isLess(a, b);
      };
      const { isRevised, followsRedis8 } = machine;
      const quick = isRevised ? quickSorted(values, compare, followsRedis8) : null;
      const sorted = quick ?? (followsRedis8 ? mergeSorted : heapSorted)(values, compare);
      for (let at = 0; at < sorted.length; at++) operations.rawSet(table, at + 1, sorted[at]);
      return NOTHING;
    },
  });
}
