/**
 * Parses the commands that the arguments of the program contain: `--script FILE` and `--exec 'A; B'`.
 *
 * @module
 */

import { scriptFileOf } from '../../src/base/config/shipped-scripts.js';
import { nameOfFile, readText } from '../../src/base/text/read-text.js';
import type { ParseContext } from '../../src/cluster/chaos/language/parse.js';
import { hasCommands, parseScript, type Script, ScriptError } from '../../src/cluster/chaos/script/script.js';
import type { LocalCommand } from '../state/local-command.js';
import { inCommandLanguage } from '../state/prompt/redis-lines.js';
import { parseLocal } from './local-commands.js';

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
  const parsed = parseLocal((exec ?? '').trim().replace(/^:+\s*/, ''));
  if (parsed?.kind === 'invalid') throw new Error(parsed.text);
  return parsed?.kind === 'local' && parsed.command.kind === 'tour' ? parsed.command : null;
}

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
): Script | null {
  if (path === null && exec === null) return null;
  const texts = [
    path === null ? '' : readText(scriptFileOf(path)),
    execText(exec ?? '')
      .split('\n')
      .map(inCommandLanguage)
      .join('\n'),
  ].filter(Boolean);
  try {
    const script = parseScript(texts.join('\n'), context);
    if (path !== null && !hasCommands(script))
      throw new Error(`${nameOfFile(path)}: there are no commands in this file`);
    return script;
  } catch (error) {
    if (!(error instanceof ScriptError) || path === null) throw error;
    throw new Error(error.errors.map(({ message }) => `${nameOfFile(path)}: ${message}`).join('\n'));
  }
}
