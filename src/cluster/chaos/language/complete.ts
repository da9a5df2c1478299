/**
 * Completion and hints while a user types a command, based on the forms in the command table.
 *
 * @module
 */

import { FAULT_KINDS } from '../../../contract/faults/fault-kinds.ts';
import {
  COMMAND_NAMES,
  COMMANDS,
  type CommandName,
  formHelpOf,
  isCommandName,
  usageOf,
} from './command-table.ts';
import { COMMAND_GROUPS, type CommandGroup } from './commands/command-row.ts';
import { expandForm, nextWords, plainRestAfter, restAfter } from './form.ts';
import { type ParseContext, parse } from './parse.ts';
import { CommandSyntaxError } from './syntax-error.ts';
import { WORKLOAD_WORDS } from './workload.ts';

export interface CompletionContext {
  /** Number of nodes in the cluster. */
  readonly nodes?: number;
  /** Names set with `let`. */
  readonly names?: readonly string[];
  /** Keys to suggest. */
  readonly keys?: readonly string[];
  /** Message types and workloads that a third-party node program defines. */
  readonly messages?: readonly string[];
  readonly workloads?: readonly string[];
}

export interface Completion {
  /** Position in the line where the completed word begins. */
  readonly start: number;
  /** Possible completions, best first. */
  readonly words: readonly string[];
}

export interface Hint {
  /** All forms of the command. If the line has an error: what was expected, and where. */
  readonly usage: string;
  readonly summary: string;
  /** The arguments that can still follow. Empty if the line is complete. */
  readonly rest: string;
  readonly isError: boolean;
}

export interface CommandHelp {
  readonly name: string;
  readonly group: CommandGroup;
  readonly usage: string;
  readonly summary: string;
}

/** Returns completions for the word at the cursor. */
export const complete = (line: string, cursor: number, context: CompletionContext = {}): Completion => {
  const before = line.slice(0, cursor);
  const typed = /\S*$/.exec(before)?.[0] ?? '';
  const start = cursor - typed.length;
  // In a list such as `0,1`, only the last item is completed.
  const itemStart = typed.lastIndexOf(',') + 1;
  const item = typed.slice(itemStart);
  const words = candidates(before.slice(0, start), context)
    .filter(word => word.startsWith(item) && word !== item)
    .filter(word => itemStart === 0 || canFollowComma(word));
  return { start: start + itemStart, words: [...new Set(words)] };
};

const canFollowComma = (word: string): boolean =>
  /^(\d+|\$\w+|leader|follower)$/.test(word) || LISTED_WORDS.has(word);

const LISTED_WORDS: ReadonlySet<string> = new Set([...FAULT_KINDS, ...WORKLOAD_WORDS]);

const candidates = (before: string, context: CompletionContext): readonly string[] => {
  const { name, args } = commandAt(words(before));
  if (name === null) return args.length === 0 ? COMMAND_NAMES : [];
  return formsOf(name).flatMap(form => nextWords(form, args, context));
};

const words = (text: string): readonly string[] => text.split(/\s+/).filter(word => word !== '');

interface CommandAt {
  /** Name of the command. Null if no name is typed yet, or if the name is unknown. An unknown name is in `args`. */
  readonly name: CommandName | null;
  readonly args: readonly string[];
}

/** Finds the command that decides the hint: after `try` or `via NODE`, this is the inner command. */
const commandAt = (typed: readonly string[]): CommandAt => {
  const [first, ...args] = typed;
  const name = first?.toLowerCase();
  if (name === undefined) return { name: null, args: [] };
  if (name === 'try') return commandAt(args);
  if (name === 'at' && args.length > 0) return commandAt(args.slice(1));
  if (name === 'via' && args.length > 1) return commandAt(args.slice(1));
  return isCommandName(name) ? { name, args } : { name: null, args: typed };
};

const formsOf = (name: CommandName): readonly (readonly string[])[] =>
  Object.keys(COMMANDS[name].forms).flatMap(expandForm);

/** Returns the meaning of the form that the typed words select. Empty while they fit several forms equally well. */
function meaningOf(name: CommandName, args: readonly string[]): string {
  const forms = Object.entries<string>(COMMANDS[name].forms).map(([form, meaning]) => ({
    meaning,
    fit: Math.max(...expandForm(form).map(expanded => fitOf(expanded, args))),
  }));
  const bestFit = Math.max(...forms.map(({ fit }) => fit));
  const [best, rival] = forms.filter(({ fit }) => fit === bestFit);
  return best === undefined || rival !== undefined ? '' : best.meaning;
}

/** A form fits better if more of its literal words are typed, and then if it is complete. */
function fitOf(form: readonly string[], args: readonly string[]): number {
  const rest = restAfter(form, args);
  if (rest === null) return -1;
  const literals = args.filter((word, at) => word === form[at]).length;
  return 2 * literals + (rest === '' ? 1 : 0);
}

/** Returns the hint for the line being typed, or null if the line is blank or the command name is incomplete. */
export const hint = (line: string, context: ParseContext = {}): Hint | null => {
  const { name, args } = commandAt(words(line));
  if (name === null) {
    const isTyping = !/\s/.test(line.trimStart());
    return isTyping ? null : errorHint(line, context);
  }
  const wrong = errorHint(line, context);
  if (wrong !== null) return wrong;
  const rests = [
    ...Object.keys(COMMANDS[name].forms).map(form => plainRestAfter(form, args)),
    ...formsOf(name).map(form => restAfter(form, args)),
  ];
  const rest = rests.find(candidate => candidate !== null) ?? '';
  const usage = usageOf(name).join('  ·  ');
  return { usage, summary: meaningOf(name, args), rest, isError: false };
};

/** Returns the error of the line, or null if the line is valid so far, even if incomplete. */
const errorHint = (line: string, context: ParseContext): Hint | null => {
  try {
    parse(line, context);
    return null;
  } catch (error) {
    if (!(error instanceof CommandSyntaxError)) throw error;
    const isUnfinished = error.column > line.trimEnd().length;
    const isInLastWord = !/\s/.test(line.slice(error.column - 1));
    if (isUnfinished || isInLastWord) return null;
    return { usage: error.message, summary: '', rest: '', isError: true };
  }
};

/** Returns the help of all commands by group, with one entry per form. */
export const commandHelp = (): readonly CommandHelp[] =>
  COMMAND_GROUPS.flatMap(group =>
    COMMAND_NAMES.filter(name => COMMANDS[name].group === group).flatMap(name =>
      formHelpOf(name).map(form => ({ name, group, ...form })),
    ),
  );
