/**
 * Generates the command lists of `docs/reference/chaos.md` from the command table.
 *
 * @module
 */

import { COMMAND_NAMES, COMMANDS, type CommandName, formHelpOf, usageOf } from './command-table.ts';
import { COMMAND_GROUPS } from './commands/command-row.ts';

const MANUAL_BEGIN = '<!-- commands: begin (generated) -->';
const MANUAL_END = '<!-- commands: end -->';

const code = (text: string): string => `\`${text}\``;

/** The manual explains the forms of `clients` in a table of its own. */
const CLIENTS_ROW =
  '- `clients`: Lists the clients and their faults. [Its other forms](#clients-and-their-faults) inject and remove these faults.';

/** A usage that needs no example, because its arguments are only literal words, conditions, keys, values, files, numbers or nodes. */
const PLAIN_USAGE =
  /^\w+(?: (?:[a-z]+|\[?(?:CONDITION|KEY|VALUE|OLD|NEW|PREFIX|FILE|TEXT|COMMAND|HOST|FROM|TO|P|N|NODES?|on\|off)\]?))*$/;

/** Returns a line for each form of a command. The first line has an example, unless its form says enough. */
function manualRows(name: CommandName): readonly string[] {
  if (name === 'clients') return [CLIENTS_ROW];
  const usages = usageOf(name);
  return formHelpOf(name).map(({ usage, summary }, at) => {
    const needsExample = at === 0 && !PLAIN_USAGE.test(usage);
    const example = needsExample ? COMMANDS[name].examples.find(one => !usages.includes(one)) : undefined;
    return `- ${code(usage)}: ${summary}${example === undefined ? '' : ` Example: ${code(example)}`}`;
  });
}

/** Returns one list per group. */
const manualTables = (): string =>
  COMMAND_GROUPS.map(group => {
    const rows = COMMAND_NAMES.filter(name => COMMANDS[name].group === group).flatMap(manualRows);
    return `### ${group}\n\n${rows.join('\n')}`;
  }).join('\n\n');

/** Returns the manual with current tables between its two markers. @throws Error if a marker is missing */
export const withCurrentTables = (manual: string): string => {
  const begin = manual.indexOf(MANUAL_BEGIN);
  const end = manual.indexOf(MANUAL_END);
  if (begin < 0 || end < begin) throw new Error('the manual has lost its marks');
  const before = manual.slice(0, begin + MANUAL_BEGIN.length);
  return `${before}\n\n${manualTables()}\n\n${manual.slice(end)}`;
};
