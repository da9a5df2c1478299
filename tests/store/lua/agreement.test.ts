/**
 * Tests that random programs print the same output here and in Debian's `lua5.1`.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LimitReached } from '../../../src/store/lua/machine.ts';
import { triesOf } from '../../helpers/long-form.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { seededDraw } from '../kv/random/random.ts';
import { RandomProgram } from './random-program.ts';
import { isLuaInstalled, runReference } from './reference.ts';
import { runLua } from './run-lua.ts';

const PROGRAMS = triesOf(200);
const LIMITS = { steps: 200_000_000, bytes: 32 * 2 ** 20 };
/** About one of thousands of programs is too large. More would point to a fault of the interpreter. */
const MAX_TOO_LARGE = 2;

/** Keeps addresses out of the strings of a program, which could measure or cut them. */
const WITHOUT_ADDRESSES = `local tostring = function(...) return (tostring(...):gsub('^(%a+): [%xx]+$', '%1: @')) end `;

/** Removes acceptable differences: addresses, the sign of NaN, and the names of some operands, which Lua finds in its bytecode. */
function comparable(output: string): string {
  return output
    .replace(/(table|function|thread|userdata): (?:0x)?[0-9a-f]+/g, '$1: @')
    .replace(/-nan/g, 'nan')
    .replace(/(?:local|upvalue|global|field) '[^']*' \((a \w+ value)\)/g, '$1');
}

/** A rare program doubles a string in nested loops, and prints gigabytes. Returns null for such a program. */
function printedBy(program: string): string | null {
  try {
    const { output, error } = runLua(program, LIMITS);
    return error === null ? output : `${output}error: ${error}`;
  } catch (error) {
    if (error instanceof LimitReached && error.limit === 'bytes') return null;
    throw error;
  }
}

function compare(firstSeed: number): void {
  const runs = Array.from({ length: PROGRAMS }, (_, i) => firstSeed + i).flatMap(seed => {
    const program = WITHOUT_ADDRESSES + new RandomProgram(seededDraw(seed)).text();
    const printed = printedBy(program);
    return printed === null ? [] : [{ seed, program, printed }];
  });
  assert.ok(PROGRAMS - runs.length <= MAX_TOO_LARGE, `only ${runs.length} programs stay within the limits`);
  const expected = runReference(runs.map(({ program }) => program));
  for (const [i, { seed, printed }] of runs.entries())
    assert.is(comparable(printed), comparable(expected[i] ?? 'no output'), `seed ${seed}`);
}

if (isLuaInstalled()) {
  test('random programs print what lua5.1 prints', () => compare(testSeed()));

  test('a program that measures the name of a table agrees too', () => compare(637_050_565));

  test('a program that prints gigabytes does not end the comparison', () => compare(579_724_182));

  test('sorts with ties, mixed constructors and long numerals have the results of lua5.1', () => {
    const program = `local seed = 1
      local function draw(n) seed = seed * 48271 % 2147483647 return seed % n end
      for size = 0, 130 do
        local list, fields, digits = {}, {}, ''
        for i = 1, size do
          list[i] = draw(1000)
          fields[i] = draw(4) == 0 and '[' .. draw(size) .. '] = ' .. i or i
        end
        table.sort(list, function(a, b) return a % 5 < b % 5 end)
        for i = 0, size % 20 do digits = digits .. draw(10) end
        print(table.concat(list, ' '), ('%.0f'):format(tonumber(digits, 11 + draw(20))))
        print(unpack(loadstring('return {' .. table.concat(fields, ',') .. '}')(), 0, size))
      end`;
    assert.is(runLua(program).output, runReference([program])[0]);
  });
} else {
  process.stdout.write('skipped: needs lua5.1\n');
  test.skip('random programs against lua5.1: it is not installed', () => undefined);
}

test.run();
