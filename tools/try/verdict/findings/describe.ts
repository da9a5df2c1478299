/**
 * Describes commands and their effects on the data in words.
 *
 * @module
 */

import { plainCount } from '../../../../src/base/text/count.ts';
import { wordText } from '../../../../src/contract/calls/word-text.ts';
import type { Value } from '../../../../src/store/kv/values/value-types.ts';
import { groupBy } from '../../search/grouping.ts';
import { type KeyChange, MAX_COMPARED, pairsChangedBy, sizeOf } from './change.ts';
import type { DataCommand, ProgramOperation } from './operation.ts';
import type { Replayed } from './operation-effects.ts';

/** This many arguments are enough to recognise a command. */
const MAX_WORDS = 6;
const MAX_COMMANDS = 3;

/** Formats an operation as a user would type it. A transaction is shown as `MULTI … EXEC` around its commands. */
export function commandText({ call, commands }: ProgramOperation): string {
  const [name = '', ...args] = call.args;
  if (commands.length === 0) return wordsText([name.toUpperCase(), ...args]);
  const texts = commands.slice(0, MAX_COMMANDS).map(dataCommandText);
  if (commands.length > MAX_COMMANDS) texts.push('…');
  return name.toLowerCase() === 'exec' ? `MULTI; ${texts.join('; ')}; EXEC` : texts.join('');
}

function dataCommandText({ command, args, script }: DataCommand): string {
  const name = command.name.toUpperCase();
  // Show the start of the script instead of its hash, and omit the number of keys.
  return wordsText(script === null ? [name, ...args] : [name, script, ...args.slice(2)]);
}

function wordsText(words: readonly string[]): string {
  const shown = words.slice(0, MAX_WORDS).map(wordText);
  return words.length > MAX_WORDS ? `${shown.join(' ')} …` : shown.join(' ');
}

/** Maximum number of keys that are described individually. For the rest, only the number is shown. */
const MAX_KEYS = 2;

export function changesText({ changes, isDoubtful }: Replayed): string {
  if (isDoubtful) return `${changes.map(({ key }) => wordText(key)).join(', ')} changed again`;
  const texts = changes.slice(0, MAX_KEYS).map(changeText);
  const rest = changes.length - texts.length;
  if (rest > 0) texts.push(`${rest} more ${rest === 1 ? 'key' : 'keys'} changed`);
  return texts.join(', ');
}

function changeText(change: KeyChange): string {
  const { key, before, after } = change;
  const name = wordText(key);
  if (after === null)
    return `${name}${before === null ? '' : `, which contained ${valueText(before)},`} is gone`;
  if (typeof after === 'string') {
    const was = typeof before === 'string' ? ` instead of ${valueText(before)}` : '';
    return `${name} is ${valueText(after)}${was}`;
  }
  const again = elementAgain(before, after);
  if (again !== null) return `${name} contains ${again}`;
  if (before === null) return `${name} is new`;
  if (sizeOf(before) !== after.size)
    return `${name} has ${plainCount(after.size, 'element')} instead of ${sizeOf(before)}`;
  const [pair, other] = pairsChangedBy(change);
  if (pair?.was === undefined || other !== undefined) return `${name} has other contents`;
  return `${wordText(pair.part)} in ${name} is ${valueText(pair.is)} instead of ${valueText(pair.was)}`;
}

export function valueText(value: Value): string {
  if (typeof value === 'string') return /^-?\d{1,15}$/.test(value) ? value : wordText(value);
  return `a ${value.type} of ${value.size}`;
}

/** Describes a list in which an existing element was added again: `"7" twice`. Null for any other change. */
function elementAgain(before: Value | null, after: Value): string | null {
  if (before === null || typeof before === 'string' || typeof after === 'string') return null;
  if (after.type !== 'list' || after.size !== before.size + 1 || after.size > MAX_COMPARED) return null;
  const was = groupBy(before.texts(), String);
  for (const [element, { length }] of groupBy(after.texts(), String))
    if (length > (was.get(element)?.length ?? length))
      return `${wordText(element)} ${length === 2 ? 'twice' : `${length} times`}`;
  return null;
}
