/**
 * Help texts, generated from the command table.
 *
 * @module
 */

import { wrap } from '../../../base/display/text.ts';
import {
  COMMAND_NAMES,
  COMMANDS,
  type CommandName,
  type FormHelp,
  formHelpOf,
  isCommandName,
} from './command-table.ts';
import { COMMAND_GROUPS, type CommandSpec } from './commands/command-row.ts';

const LINE_WIDTH = 76;
const USAGE_WIDTH = 24;
const INDENT = ' '.repeat(USAGE_WIDTH + 4);

/** Returns the lines of one form. A long usage gets a line of its own, and the summary is wrapped to fit a narrow terminal. */
const entryLines = ({ usage, summary }: FormHelp): readonly string[] => {
  const [first = '', ...rest] = wrap(summary, LINE_WIDTH - INDENT.length);
  const head =
    usage.length > USAGE_WIDTH
      ? [`  ${usage}`, INDENT + first]
      : [`  ${usage.padEnd(USAGE_WIDTH)}  ${first}`];
  return [...head, ...rest.map(line => INDENT + line)];
};

/**
 * Returns a list of all commands by group.
 *
 * @param own lines for commands to which the calling program gives another meaning
 */
export const helpText = (own: Partial<Record<CommandName, FormHelp>> = {}): string => {
  return COMMAND_GROUPS.map(group => {
    const names = COMMAND_NAMES.filter(name => COMMANDS[name].group === group);
    const lines = names.flatMap(name => own[name] ?? formHelpOf(name)).flatMap(entryLines);
    return [group, ...lines].join('\n');
  }).join('\n');
};

/** Returns the help of one command with all its forms and examples, or null if the command does not exist. */
export const helpOf = (name: string): string | null => {
  if (!isCommandName(name)) return null;
  const { examples: lines, details }: CommandSpec = COMMANDS[name];
  const examples = [...lines.map(example => `  ${example}`), ...(details?.() ?? [])];
  return ['usage:', ...formHelpOf(name).flatMap(entryLines), 'for example:', ...examples].join('\n');
};
