/**
 * The entry and the command that a state machine is executing. A thread that runs out of memory ends without a message, so they are kept in memory
 * that another thread can read afterwards.
 *
 * @module
 */
import type { Command } from './execution/command.ts';

const INDEX = 0;
const OPCODE = 1;
const NO_COMMAND = -1;

/** Returns memory for a `ExecutionProgress` that several threads can use. */
export const sharedProgress = (): Float64Array =>
  new Float64Array(new SharedArrayBuffer(2 * Float64Array.BYTES_PER_ELEMENT));

export class ExecutionProgress {
  readonly #numbers: Float64Array;

  /** @param numbers two numbers, at first 0 */
  constructor(numbers: Float64Array = new Float64Array(2)) {
    this.#numbers = numbers;
  }

  /** @param index 0 while no entry is being executed */
  atEntry(index: number): void {
    this.#numbers[INDEX] = index;
  }

  /** Without `opcode`: a plain command such as SET, which is not recorded. */
  atCommand(opcode = NO_COMMAND): void {
    this.#numbers[OPCODE] = opcode;
  }

  /** Adds the entry and its command to the error that has ended the thread, if an entry was being executed. */
  explain(error: Error, commandOfOpcode: (opcode: number) => Pick<Command, 'name'> | undefined): Error {
    const [index = 0, opcode = NO_COMMAND] = this.#numbers;
    const name = commandOfOpcode(opcode)?.name.toUpperCase();
    if (index === 0) return error;
    const entry = `entry ${index}${name === undefined ? '' : ` (${name})`}`;
    return new Error(`${entry} cannot be applied: ${error.message}`, { cause: error });
  }
}
