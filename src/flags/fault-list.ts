/**
 * Parses `--faults` for the tests and the simulator.
 *
 * @module
 */
import { InvalidArgumentError } from 'commander';
import { found } from '../base/text/found.ts';
import { FAULT_KINDS, faultKindNamed, type RandomFaultKind } from '../contract/faults/fault-kinds.ts';
import { namesIn } from './arguments.ts';

/** These faults damage files or change the members, so no test injects them into a real cluster. */
const SIMULATOR_KINDS = ['bit-flip', 'add', 'remove'] as const;

export const SIMULATED_KINDS = [...FAULT_KINDS, ...SIMULATOR_KINDS] as const;

/** Reads `all`, `none`, or a list of the known kinds and their aliases. @throws InvalidArgumentError */
export function kindsIn<Kind extends string>(text: string, known: readonly Kind[]): readonly Kind[] {
  if (text.trim() === 'none') return [];
  const kinds = namesIn(text).flatMap(name => {
    if (name === 'all') return known;
    const kind = known.find(one => one === (faultKindNamed(name) ?? name));
    if (kind !== undefined) return [kind];
    const hint = SIMULATOR_KINDS.some(one => one === name) ? ', which only raftkv sim injects' : '';
    throw new InvalidArgumentError(`expected some of ${known.join(',')}, found ${found(name)}${hint}`);
  });
  return [...new Set(kinds)];
}

export const faultKindsIn = (text: string): readonly RandomFaultKind[] => kindsIn(text, FAULT_KINDS);
