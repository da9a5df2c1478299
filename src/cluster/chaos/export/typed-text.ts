/**
 * Writes a recorded command as its user has typed it.
 *
 * @module
 */
import { type PlainAction, withoutTry } from '../language/command-table.ts';
import { kvArguments } from '../language/commands/kv.ts';
import { print } from '../language/print.ts';
import { tokenize } from '../language/tokenizer.ts';
import { printWord } from '../language/word.ts';
import { parseQuietly } from '../local-files.ts';

/** Returns the Redis command that a line sends, or null if it is no key command. */
export function redisWordsOf(action: PlainAction | null): readonly string[] | null {
  switch (action?.kind) {
    case 'via':
      return kvArguments(action.action);
    case 'call':
      return redisWordsIn(action.words.map(printWord).join(' '));
    case 'put':
    case 'get':
    case 'del':
    case 'cas':
    case 'incr':
    case 'scan':
    case 'redis':
      return kvArguments(action);
    default:
      return null;
  }
}

function redisWordsIn(line: string): readonly string[] | null {
  const action = parseQuietly(line);
  return redisWordsOf(action && withoutTry(action));
}

/** In a script, `config` alone describes the cluster. */
const BEFORE_REDIS_COMMAND = /^((?:as \S+ |via \S+ |start )*)redis (?!config\b)(.*)$/is;

/** Returns the line without `try`, without a comment, and without a `redis` that it does not need. */
export function lineText(action: PlainAction, typed?: string): string {
  const words = typed === undefined ? [] : tokenize(typed).map(({ start, end }) => typed.slice(start, end));
  const own = words.join(' ').replace(/^try /i, '');
  const text = /^$|^config\b|\p{Cc}/iu.test(own) ? print(action) : own;
  const [, route = '', command] = BEFORE_REDIS_COMMAND.exec(text) ?? [];
  if (command === undefined) return text;
  const [bare, whole] = [command, `redis ${command}`].map(line =>
    redisWordsIn(line)?.join(' ').toLowerCase(),
  );
  return bare === whole ? route + command : text;
}
