/**
 * Runs a program with the `print` function of `lua5.1`, and collects its output.
 *
 * @module
 */
import { Interpreter } from '../../../src/store/lua/interpreter.ts';
import type { Limits } from '../../../src/store/lua/machine.ts';
import { LuaError, LuaFunction, NOTHING } from '../../../src/store/lua/value.ts';

export interface Printed {
  readonly output: string;
  /** Text of the error that ended the program; null if there was none. */
  readonly error: string | null;
  readonly steps: number;
}

const AMPLE: Limits = { steps: 200_000_000, bytes: 4 * 2 ** 30 };

export function runLua(source: string, limits: Limits = AMPLE): Printed {
  const interpreter = new Interpreter();
  const { machine, operations, globals } = interpreter;
  let output = '';
  globals.set(
    'print',
    new LuaFunction(args => {
      output += `${args.map(value => operations.toString(value)).join('\t')}\n`;
      return NOTHING;
    }),
  );
  interpreter.begin(limits);
  try {
    interpreter.compile(source, 'test').call([]);
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    return { output, error: operations.toString(error.value), steps: machine.stepsTaken };
  }
  return { output, error: null, steps: machine.stepsTaken };
}
