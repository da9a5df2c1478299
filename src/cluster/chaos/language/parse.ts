/**
 * Parses one line of the command language into an action.
 *
 * @module
 */
import { REDIS_COMMANDS } from '../../control/clients/redis-commands.ts';
import { ArgumentReader, type ParseContext } from './argument-reader.ts';
import { type Action, COMMAND_NAMES, COMMANDS, type CommandName, isCommandName } from './command-table.ts';
import { isChangeNext, readWithVariables } from './commands/calls.ts';
import { isBareRedis, KV_COMMANDS, parseKvCommand } from './commands/kv.ts';
import { CommandSyntaxError } from './syntax-error.ts';
import { type Token, tokenize } from './tokenizer.ts';
import { isOneTypoAway } from './typo.ts';

export type { ParseContext } from './argument-reader.ts';

/** Maximum line length. The longest key and value still fit if every byte is escaped (`\xHH`). */
const MAX_LINE_LENGTH = 4 * (8 * 1024 * 1024 + 64 * 1024) + 1024;

/**
 * Parses one line. Returns null for a blank line or a comment.
 *
 * @throws CommandSyntaxError with the column and the expected input. No input causes any other error.
 */
export const parse = (line: string, context: ParseContext = {}): Action | null => {
  const tokens = wordsOf(line);
  return tokens.length === 0 ? null : parseTokens(tokens, context);
};

/** These commands remove faults. Without links, there is nothing to remove. */
const REPAIRS: ReadonlySet<CommandName> = new Set(['heal', 'reset']);

/** Whether the command of a line injects faults into links. */
export const damagesLinks = (line: string): boolean => {
  const name = /^\s*(?:try\s+)?(\w+)/i.exec(line)?.[1]?.toLowerCase() ?? '';
  return isCommandName(name) && name !== 'try' && COMMANDS[name].change === 'links' && !REPAIRS.has(name);
};

/** @throws CommandSyntaxError also for a line that is too long */
export const wordsOf = (line: string): readonly Token[] => {
  if (line.length > MAX_LINE_LENGTH) {
    const expected = `a line of at most ${MAX_LINE_LENGTH} characters`;
    throw new CommandSyntaxError(MAX_LINE_LENGTH + 1, expected, String(line.length));
  }
  return tokenize(line);
};

/** @throws CommandSyntaxError */
export const parseTokens = (tokens: readonly Token[], context: ParseContext): Action => {
  const reader = new ArgumentReader(tokens, context);
  const action = parseCommand(reader);
  reader.end();
  return action;
};

const parseCommand = (reader: ArgumentReader): Action => {
  const word = reader.peekText()?.toLowerCase() ?? '';
  const isOwnKeyCommand = Object.hasOwn(KV_COMMANDS, word);
  const isRedis = (isOwnKeyCommand || !isCommandName(word)) && isBareRedis(reader);
  const call = isRedis || isOwnKeyCommand ? readWithVariables(reader) : null;
  if (call !== null) return call;
  if (isRedis) return parseKvCommand(reader);
  const name = readName(reader);
  if (name === 'try') {
    if (reader.peekIs('try')) reader.failHere('a command');
    return { kind: 'try', action: parseCommand(reader) };
  }
  return COMMANDS[name].parse(reader);
};

const readName = (reader: ArgumentReader): CommandName => {
  const text = reader.peekText()?.toLowerCase() ?? '';
  // Before a node, `start` is the everyday word for `revive`.
  if (!isCommandName(text) || (text === 'start' && !isChangeNext(reader, 1))) {
    if (OTHER_COMMENT.test(text)) reader.failHere('a command; comments begin with #');
    const near = nearestName(text);
    const next = reader.peekText(1)?.toLowerCase() ?? '';
    const isBeforeCall =
      next === 'start' || Object.hasOwn(KV_COMMANDS, next) || REDIS_COMMANDS.includes(next);
    if (isBeforeCall && text === 'start') reader.failHere('`as NAME` before start');
    if (isBeforeCall && near !== 'try')
      reader.failHere('a command; to name a client, begin the line with `as NAME`');
    reader.failHere(near === null ? 'a command (see help)' : `a command, perhaps ${near}`);
  }
  reader.next('a command');
  return text;
};

/** Comment markers of other languages. */
const OTHER_COMMENT = /^(\/\/|\/\*|;|--|%)/;

/** Words from other tools and everyday language, with the command that the user probably meant. */
const MEANT: Readonly<Record<string, CommandName>> = {
  assert: 'expect',
  connect: 'heal',
  continue: 'resume',
  crash: 'kill',
  delete: 'del',
  disconnect: 'isolate',
  freeze: 'pause',
  read: 'get',
  sleep: 'wait',
  start: 'revive',
  stop: 'kill',
  unpause: 'resume',
  write: 'put',
};

/** Returns the command that the user probably meant: a synonym, or a name one typing error away. Null if there is none. */
export const nearestName = (text: string): CommandName | null => {
  if (text.length < 3) return null;
  const meant = Object.hasOwn(MEANT, text) ? MEANT[text] : undefined;
  return meant ?? COMMAND_NAMES.find(name => isOneTypoAway(text, name)) ?? null;
};
