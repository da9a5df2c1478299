/**
 * Parses the commands that the arguments of the program contain: `--script FILE` and `--exec 'A; B'`.
 *
 * @module
 */

import { scriptFileOf } from '../../src/base/config/shipped-scripts.ts';
import { InvalidValue } from '../../src/base/text/invalid-value.ts';
import { nameOfFile, readText } from '../../src/base/text/read-text.ts';
import type { ParseContext } from '../../src/cluster/chaos/language/parse.ts';
import { hasCommands, parseScript, type Script, ScriptError } from '../../src/cluster/chaos/script/script.ts';
import type { LocalCommand } from '../state/local-command.ts';
import { inCommandLanguage, withoutColon } from '../state/prompt/redis-lines.ts';
import { parseLocal } from './local-commands.ts';
import { asTyped } from './mistakes.ts';
import { parseTest } from './test-command.ts';

/** Replaces semicolons outside quotes with line ends, as in `put a 1; get a`. */
function execText(text: string): string {
  return text.replace(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|;\s*/g, part =>
    part.startsWith(';') ? '\n' : part,
  );
}

/**
 * Parses an `--exec` that consists only of `tour` or `scene NAME`, which is played without a terminal. Returns null for
 * all other commands.
 */
export function tourOf(exec: string | null): Extract<LocalCommand, { kind: 'tour' }> | null {
  const parsed = parseLocal(withoutColon(exec ?? ''));
  if (parsed?.kind === 'invalid') throw new InvalidValue(parsed.text);
  return parsed?.kind === 'local' && parsed.command.kind === 'tour' ? parsed.command : null;
}

export interface ScriptWithTests extends Script {
  /** The tests of the harness in `--exec`, by line number. The script has a placeholder in each of these lines. */
  readonly tests: ReadonlyMap<number, string>;
}

const PLACEHOLDER = 'status';

/**
 * Returns null if there is nothing to run.
 *
 * @param context facts about the cluster on which the script will run
 * @throws Error with all mistakes, or TextError if the file cannot be read
 */
export function scriptOf(
  path: string | null,
  exec: string | null,
  context: ParseContext = {},
): ScriptWithTests | null {
  if (path === null && exec === null) return null;
  const ofFile = path === null ? [] : readText(scriptFileOf(path)).split('\n');
  const typed = exec === null ? [] : execText(exec).split('\n').map(withoutColon);
  const tests = new Map<number, string>();
  const ofExec = typed.map((line, at) => {
    const test = parseTest(line);
    if (test === null) return inCommandLanguage(line);
    if (test.kind === 'invalid') throw new InvalidValue(`${line}: ${test.reason}`);
    tests.set(ofFile.length + at + 1, line.trim());
    return PLACEHOLDER;
  });
  try {
    const script = parseScript([...ofFile, ...ofExec].join('\n'), context);
    if (path !== null && !hasCommands(script))
      throw new InvalidValue(`${nameOfFile(path)}: there are no commands in this file`);
    return { ...script, tests };
  } catch (error) {
    if (!(error instanceof ScriptError)) throw error;
    const messages = error.errors.map(one => {
      const line = typed[one.line - ofFile.length - 1];
      if (line !== undefined) return asTyped(one, line).atLine(one.line - ofFile.length).message;
      return path === null ? one.message : `${nameOfFile(path)}: ${one.message}`;
    });
    throw new InvalidValue(messages.join('\n'));
  }
}
