/**
 * Reports mistakes in terms of the line that the user has typed. The cluster sees a rewritten line, and knows neither the Redis
 * commands nor the commands of the terminal.
 *
 * @module
 */
import { isCommandName } from '../../src/cluster/chaos/language/command-table.ts';
import { nearestName, type ParseContext, parse } from '../../src/cluster/chaos/language/parse.ts';
import { CommandSyntaxError } from '../../src/cluster/chaos/language/syntax-error.ts';
import { isOneTypoAway } from '../../src/cluster/chaos/language/typo.ts';
import { inCommandLanguage, REDIS_NAMES } from '../state/prompt/redis-lines.ts';
import { LOCAL_NAMES } from './local-commands.ts';

const MIN_GUESSED_LENGTH = 3;
const MAX_SUGGESTIONS = 3;

function similarNames(name: string): readonly string[] {
  const nearest = nearestName(name);
  // A synonym, such as `stop` for `kill`, is no typing error.
  if (nearest !== null && !isOneTypoAway(name, nearest)) return [nearest];
  if (name.length < MIN_GUESSED_LENGTH) return [];
  const others = [...LOCAL_NAMES, ...REDIS_NAMES].filter(one => isOneTypoAway(name, one));
  // A name that the word begins with is the most probable one, such as `set` for `sett`.
  others.sort((one, other) => Number(name.startsWith(other)) - Number(name.startsWith(one)));
  return [...new Set([...(nearest === null ? [] : [nearest]), ...others])].slice(0, MAX_SUGGESTIONS);
}

/** Converts an error in the rewritten line. Both lines have the same end. */
export function asTyped(error: CommandSyntaxError, typed: string): CommandSyntaxError {
  const line = inCommandLanguage(typed);
  const name = /^\s*([\w.-]+)(?:\s|$)/.exec(line)?.[1]?.toLowerCase() ?? '';
  const isUnknown = error.found.toLowerCase() === name && !isCommandName(name) && !LOCAL_NAMES.includes(name);
  const names = isUnknown ? similarNames(name) : [];
  const expected = names.length === 0 ? error.expected : `a command, perhaps ${names.join(' or ')}`;
  const column = Math.max(1, error.column - (line.length - typed.length));
  return new CommandSyntaxError(column, expected, error.found, error.line);
}

/** Returns null if the line is valid. */
export function mistakeIn(typed: string, context: ParseContext = {}): CommandSyntaxError | null {
  try {
    parse(inCommandLanguage(typed), context);
    return null;
  } catch (error) {
    if (error instanceof CommandSyntaxError) return asTyped(error, typed);
    throw error;
  }
}
