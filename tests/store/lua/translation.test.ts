/**
 * Tests that functions which are translated to JavaScript behave exactly like their closures. Replicas translate at different times, so any difference
 * would make them diverge.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Interpreter } from '../../../src/store/lua/interpreter.ts';
import { LimitReached, type Limits } from '../../../src/store/lua/machine.ts';
import { LuaError, LuaFunction, NOTHING } from '../../../src/store/lua/value.ts';
import { setSmallThresholds } from '../../../src/store/thresholds.ts';
import { isLong } from '../../helpers/long-form.ts';
import { seededDraw } from '../kv/random/random.ts';
import { DeepProgram } from './deep-program.ts';
import { RandomProgram } from './random-program.ts';
import { runLua } from './run-lua.ts';

const AMPLE: Limits = { steps: 1_000_000, bytes: 2 ** 26 };

/** `closures`: the engine refuses all code, as in a page with a security policy. `translated`: from the first call on. `usual`: when hot. */
type Form = 'closures' | 'translated' | 'usual';

interface Outcome {
  readonly output: string;
  /** The error or the limit that has ended the program. */
  readonly end: string | null;
  readonly steps: number;
  readonly bytes: number;
}

/** One program in one form. */
class Program {
  readonly lua = new Interpreter();
  /** The JavaScript that was passed to the engine. */
  readonly sources: string[] = [];
  readonly #form: Form;
  readonly #main: LuaFunction;
  #output = '';

  constructor(source: string, form: Form) {
    const { globals, operations } = this.lua;
    const print = new LuaFunction(args => {
      this.#output += `${args.map(value => operations.toString(value)).join('\t')}\n`;
      return NOTHING;
    });
    globals.set('print', print);
    this.#form = form;
    this.lua.begin(AMPLE);
    this.#main = this.#inForm(() => this.lua.compile(source, 'test'));
  }

  run(limits = AMPLE): Outcome {
    const { machine } = this.lua;
    this.#output = '';
    this.lua.begin(limits);
    const end = this.#inForm(() => this.#end());
    return { output: this.#output, end, steps: machine.stepsTaken, bytes: limits.bytes - machine.bytes };
  }

  #end(): string | null {
    try {
      this.#main.call([]);
      return null;
    } catch (error) {
      if (error instanceof LimitReached) return error.limit;
      if (!(error instanceof LuaError)) throw error;
      return `${typeof error.value === 'string' ? error.value : typeof error.value} in line ${error.site?.line}`;
    }
  }

  #inForm<Result>(work: () => Result): Result {
    const usual = globalThis.Function;
    globalThis.Function = new Proxy(usual, {
      construct: (target, args: string[]) => {
        this.sources.push(args.at(-1) ?? '');
        if (this.#form === 'closures') throw new EvalError('code generation from strings is disallowed');
        return new target(...args);
      },
    });
    setSmallThresholds(this.#form === 'translated');
    try {
      return work();
    } finally {
      setSmallThresholds(false);
      globalThis.Function = usual;
    }
  }
}

/** Runs a program in both forms with ample limits, and then with each of the limits that `limitsBelow` returns. */
function compare(source: string, limitsBelow: (full: Outcome) => readonly Partial<Limits>[]): Outcome {
  const closures = new Program(source, 'closures');
  const translated = new Program(source, 'translated');
  const full = closures.run();
  assert.equal(translated.run(), full, source);
  assert.ok(translated.lua.translations.size > 0, source);
  for (const limit of limitsBelow(full)) {
    const limits = { ...AMPLE, ...limit };
    assert.equal(translated.run(limits), closures.run(limits), `${JSON.stringify(limit)}\n${source}`);
  }
  return full;
}

const someLimits =
  (draw: (bound: number) => number) =>
  ({ steps, bytes }: Outcome): readonly Partial<Limits>[] => [
    { steps: draw(steps + 1) },
    { bytes: draw(bytes + 1) },
    { steps: steps - 1 },
    { bytes: bytes - 1 },
  ];

test('programs that run deep have the same output, errors, steps and memory in both forms', () => {
  const draw = seededDraw(1);
  const outcomes = Array.from({ length: isLong ? 2000 : 40 }, () =>
    compare(new DeepProgram(draw).text(), someLimits(draw)),
  );
  const share = (has: (outcome: Outcome) => boolean): number => outcomes.filter(has).length / outcomes.length;
  assert.ok(share(({ end }) => end === null) > 0.8, 'most programs run to their end');
  assert.ok(share(({ steps }) => steps > 2000) > 0.3, 'many programs run long');
});

test('both forms stop at the same place for every limit of steps and of memory', () => {
  const draw = seededDraw(2);
  // Each allocation costs at least 16 bytes.
  const everyLimit = ({ steps, bytes }: Outcome): readonly Partial<Limits>[] => [
    ...Array.from({ length: steps }, (_, at) => ({ steps: at })),
    ...Array.from({ length: bytes / 16 }, (_, at) => ({ bytes: 16 * at })),
  ];
  for (let left = isLong ? 40 : 1; left > 0;) {
    const source = new DeepProgram(draw).text();
    const { steps, bytes } = new Program(source, 'closures').run();
    if (steps > 1000 || bytes > 25_000) continue;
    compare(source, everyLimit);
    left--;
  }
});

test('programs with wrong types and library calls agree too', () => {
  const draw = seededDraw(3);
  const sources = Array.from({ length: isLong ? 3000 : 60 }, () => new RandomProgram(draw).text());
  const valid = sources.filter(source => !/ near '/.test(runLua(source).error ?? ''));
  assert.ok(valid.length > sources.length / 2);
  for (const source of valid) compare(source, someLimits(draw));
});

test('both forms overflow the stack at the same depth', () => {
  const locals = Array.from({ length: 40 }, (_, at) => `l${at}`).join(', ');
  for (const call of ['f()', 'pcall(f)', 'O.x', '-O', 'O()', 'O + 1']) {
    const source = `local depth, O = 0
      local function f() local ${locals} depth = depth + 1 return 1, ${call} end
      O = setmetatable({}, {__index = f, __unm = f, __call = f, __add = f})
      print((pcall(f)), depth)`;
    assert.match(compare(source, () => []).output, /^\w+\t\d{2,}\n/);
  }
});

test('a function that becomes hot in the middle of a run keeps its results', () => {
  const source = `local sum = 0
    local function add(n, ...) sum = sum + n * select('#', ...) return sum end
    for n = 1, 300 do add(n, 'a', nil) end print(sum)`;
  const usual = new Program(source, 'usual');
  assert.equal(usual.run(), new Program(source, 'closures').run());
  assert.is(usual.lua.translations.size, 1);
});

test('an engine that refuses code is asked only once', () => {
  const program = new Program(
    'local function f() end local function g() end for _ = 1, 999 do f() g() end print(1)',
    'closures',
  );
  assert.is(program.run().output, '1\n');
  assert.is(program.sources.length, 1);
});

test('names, texts and numbers of a program are not in the generated code', () => {
  const sourcesOf = (name: string, text: string, number: string): readonly string[] => {
    const program = new Program(
      `local ${name} = {${name} = ${text}, [${text}] = ${number}}
       function ${name}:${name}(${name}2) ${name}3 = ${name}2 .. ${text} return self[${number}] end
       for _ = ${number}, 0 do end print(${name}:${name}(${number}))`,
      'translated',
    );
    assert.is(program.run().end, null);
    return program.sources;
  };
  const plain = sourcesOf('a', '"b"', '1');
  assert.is(plain.length, 2);
  assert.equal(sourcesOf('constructor', '"\\"`}); process.exit(1); //"', '987654'), plain);
});

test('very long and very wide functions keep their results', () => {
  const branches = Array.from({ length: 5000 }, (_, at) => `elseif n == ${at} then return ${at}`).join('\n');
  const locals = Array.from({ length: 190 }, (_, at) => `local l${at} = ${at}`).join('\n');
  const source = `local function long(n) if n < 0 then ${branches} end end
    local function wide(n) ${locals} if n > 0 then return wide(n - 1) end return l189 end
    print(long(4999), wide(500))`;
  assert.is(compare(source, () => []).output, '4999\t189\n');
});

test('the translated code has a limit, and functions beyond it return to their closures', () => {
  const functions = Array.from({ length: 4000 }, (_, at) => `function() return ${at + 1} end`);
  const source = `local functions, sum = {${functions.join()}}, 0
    for round = 1, 2 do for _, f in ipairs(functions) do for _ = 1, 101 do sum = sum + f() end end end print(sum)`;
  const program = new Program(source, 'usual');
  assert.is(program.run({ steps: 10_000_000, bytes: 2 ** 28 }).output, `${202 * 2000 * 4001}\n`);
  assert.is(program.sources.length, 4000, 'each function was translated, and none a second time');
  assert.ok(program.lua.translations.size < 3000);
});

test('an inner function finds nil in the `arg` of a function that uses `...`', () => {
  const source = `local function f(...) local x = ... return function() local was = arg arg = x return was end end
    local g = f(7) print(g(), g())`;
  assert.is(compare(source, () => []).output, 'nil\t7\n');
});

test.run();
