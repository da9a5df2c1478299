/**
 * Compiles functions to closures: creates the frame of each call, and connects a function to the variables of the functions around it.
 *
 * @module
 */
import { runOnHeap } from './call-stack.ts';
import type { Box, ExecuteBlock, Globals, RunYielding, StackFrame } from './closures.ts';
import { ExpressionCompiler } from './compile-expressions.ts';
import { StatementCompiler } from './compile-statements.ts';
import { YieldingCompiler } from './compile-yielding.ts';
import type { Machine } from './machine.ts';
import { type Operations, SLOT_BYTES, TABLE_BYTES } from './operations.ts';
import type { FunctionBody } from './syntax.ts';
import { type Callee, LuaFunction, LuaTable, NOTHING, type Running, type Value } from './value.ts';

const FUNCTION_BYTES = 40;
/** Memory of the JavaScript closures behind a function. */
const CLOSURE_BYTES = 280;
/** Stack memory that counts for one JavaScript frame of an expression. */
const FRAME_BYTES = 64;
/** Real size of such a frame before the engine has optimized it, and of a running generator (measured, with a margin). */
const NATIVE_FRAME_BYTES = 112;
const NATIVE_GENERATOR_BYTES = 256;
/** Stack that must be free to compile the variant that can yield, as a multiple of the stack of the first variant. */
const COMPILING_FACTOR = 3;
/** After each call, a function resumes through all its generators. The steps of a call pay for this many. */
const PAID_GENERATORS = 24;
const GENERATOR_STEPS = 8;
/** Inside a coroutine, each syntax level needs more memory, for a generator and its delegation. */
const YIELDING_STACK_FACTOR = 3;

/** The variant of a function that can yield. */
interface YieldingBody extends Omit<Callee, 'running'> {
  readonly run: RunYielding;
}

/** Compiles the function of a whole chunk. */
export function compileChunk(operations: Operations, globals: Globals, body: FunctionBody): LuaFunction {
  // Both variants of a function share its inner functions.
  const makers = new Map<FunctionBody, (frame: StackFrame) => LuaFunction>();
  const compile = (inner: FunctionBody, outerFrames: number): ((frame: StackFrame) => LuaFunction) => {
    // In a legacy run, the second variant compiles them again, with the KEYS and ARGV of that run as constants.
    const known = operations.machine.isLegacy ? undefined : makers.get(inner);
    if (known !== undefined) return known;
    const expressions = new ExpressionCompiler(operations, globals, inner.chunk, compile, outerFrames);
    const statements = new StatementCompiler(expressions);
    const run = statements.compileBlock(inner.block);
    // The estimate of the parser counts only syntax levels, but each level can hold several operations.
    const stackBytes = Math.max(inner.stackBytes, FRAME_BYTES * expressions.maxFrames);
    const nativeBytes = NATIVE_FRAME_BYTES * (expressions.maxFramesWithBlocks + 1);
    // Compile this variant at first use, because most functions never run in a coroutine.
    let yielding: YieldingBody | null = null;
    const yieldingBody = (): YieldingBody => {
      yielding ??= compileYielding(statements, inner, nativeBytes);
      return yielding;
    };
    const maker = functionMaker(operations.machine, { ...inner, stackBytes, nativeBytes }, run, yieldingBody);
    makers.set(inner, maker);
    return maker;
  };
  return compile(body, 0)([]);
}

/** @param plainBytes stack of the first variant. Parts without a call still run that way, on top of the generators. */
function compileYielding(
  statements: StatementCompiler,
  body: FunctionBody,
  plainBytes: number,
): YieldingBody {
  const compiler = new YieldingCompiler(statements);
  const run = compiler.compileBlock(body.block);
  const generators = compiler.maxGenerators + 1;
  return {
    run,
    nativeBytes: plainBytes + NATIVE_GENERATOR_BYTES * generators,
    resumeSteps: GENERATOR_STEPS * Math.max(generators - PAID_GENERATORS, 0),
  };
}

function functionMaker(
  machine: Machine,
  body: FunctionBody & { readonly nativeBytes: number },
  run: ExecuteBlock,
  yieldingBody: () => YieldingBody,
): (frame: StackFrame) => LuaFunction {
  const { stackBytes, nativeBytes } = body;
  const varargsFrom = body.varargs === null ? -1 : body.parameters.length;
  const outerSlots = body.captures.map(capture => capture.outer.slot);
  const closureBytes = CLOSURE_BYTES + SLOT_BYTES * (outerSlots.length + body.parameters.length);
  const enter = frameMaker(machine, body);
  function* start(args: readonly Value[], boxes: readonly Box[]): Running {
    const bytes = (machine.isInCoroutine ? YIELDING_STACK_FACTOR : 1) * stackBytes + SLOT_BYTES * args.length;
    machine.enter(bytes);
    const frame = enter(args, boxes);
    // Check on every call, because another replica may have compiled the variant earlier.
    machine.checkNative(COMPILING_FACTOR * nativeBytes);
    const yielding = yieldingBody();
    const results = yield {
      running: yielding.run(frame),
      nativeBytes: yielding.nativeBytes,
      resumeSteps: yielding.resumeSteps,
    };
    machine.leave(bytes);
    return results;
  }
  // Each run of a job queue's script defines dozens of functions and calls few of them, so a definition does as little as possible.
  return frame => {
    machine.takeBytes(FUNCTION_BYTES);
    machine.chargeBytes(closureBytes);
    const boxes: Box[] = new Array(outerSlots.length);
    for (let at = 0; at < boxes.length; at++) boxes[at] = frame[outerSlots[at] as number] as Box;
    const call = (args: readonly Value[]) => {
      if (machine.isDeep) return runOnHeap(machine, start(args, boxes));
      machine.takeNative(nativeBytes);
      const bytes = varargsFrom < 0 ? stackBytes : stackBytes + SLOT_BYTES * args.length;
      machine.enter(bytes);
      const result = run(enter(args, boxes));
      machine.leave(bytes);
      machine.nativeBytes -= nativeBytes;
      return result === undefined ? NOTHING : result;
    };
    return new LuaFunction(call, args => start(args, boxes));
  };
}

/** Returns a function that creates the frame of a call. */
function frameMaker(
  machine: Machine,
  body: FunctionBody,
): (args: readonly Value[], boxes: readonly Box[]) => StackFrame {
  const { slots, parameters, varargs, argumentTable, captures } = body;
  const count = parameters.length;
  const boxSlots = captures.map(capture => capture.inner.slot);
  const captured = parameters.filter(parameter => parameter.isCaptured).map(parameter => parameter.slot);
  const isPlain = varargs === null && argumentTable === null && captured.length === 0;
  return (args, boxes) => {
    const frame: StackFrame = new Array(slots);
    for (let at = 0; at < count; at++) frame[at] = args[at];
    for (let at = 0; at < boxes.length; at++) frame[boxSlots[at] ?? 0] = boxes[at];
    if (isPlain) return frame;
    for (const slot of captured) frame[slot] = { value: frame[slot] as Value };
    if (varargs === null) return frame;
    const rest = args.slice(count);
    frame[varargs.slot] = rest;
    if (argumentTable !== null) {
      machine.takeBytes(TABLE_BYTES + SLOT_BYTES * rest.length);
      const table = new LuaTable(rest.slice());
      table.set('n', rest.length);
      frame[argumentTable.slot] = argumentTable.isCaptured ? { value: table } : table;
    }
    return frame;
  };
}
