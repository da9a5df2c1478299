/**
 * Generates the command lists of `docs/reference/chaos.md` from the command table.
 *
 * @module
 */

import { COMMAND_NAMES, COMMANDS, type CommandName, usageOf } from './command-table.js';
import { COMMAND_GROUPS } from './commands/command-row.js';

const MANUAL_BEGIN = '<!-- commands: begin (generated) -->';
const MANUAL_END = '<!-- commands: end -->';

const code = (text: string): string => `\`${text}\``;

/** Commands with too many forms for one line. The manual describes each in the section with this anchor. */
const OWN_SECTIONS: Partial<Record<CommandName, string>> = {
  clients: 'clients-and-their-faults',
  partition: 'partitions',
};

/** A usage that needs no example, because its arguments are only keys, values, files, numbers or nodes. */
const PLAIN_USAGE =
  /^\w+(?: (?:stop|\[?(?:KEY|VALUE|OLD|NEW|PREFIX|FILE|TEXT|COMMAND|HOST|FROM|TO|P|N|NODES?|on\|off)\]?))*$/;

/** Returns the forms and the summary of a command, and an example unless the forms say enough. */
function manualRow(name: CommandName): string {
  const { summary, examples } = COMMANDS[name];
  const section = OWN_SECTIONS[name];
  const usages = usageOf(name);
  const forms = section === undefined ? usages.map(code).join(', ') : `[${code(`${name} …`)}](#${section})`;
  const isPlain = usages.every(usage => PLAIN_USAGE.test(usage));
  const example = isPlain ? undefined : examples.find(one => !usages.includes(one));
  return `- ${forms}: ${summary}${example === undefined ? '' : ` Example: ${code(example)}`}`;
}

/** Returns one list per group. */
const manualTables = (): string =>
  COMMAND_GROUPS.map(group => {
    const rows = COMMAND_NAMES.filter(name => COMMANDS[name].group === group).map(manualRow);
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
