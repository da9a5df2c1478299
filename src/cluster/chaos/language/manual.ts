/**
 * Generates the commands of `docs/reference/chaos.md`, and the conditions of `chaos-scripts.md`, from their tables.
 *
 * @module
 */

import { RAFT_RULES, RULE_NAMES } from '../../../contract/raft-rules.ts';
import { COMMAND_NAMES, COMMANDS, type CommandName, formHelpOf, usageOf } from './command-table.ts';
import { COMMAND_GROUPS } from './commands/command-row.ts';
import { CONDITIONS } from './conditions/condition-table.ts';

const code = (text: string): string => `\`${text}\``;

/** The manual explains the forms of `clients` in a table of its own. */
const CLIENTS_ROW =
  '- `clients`: Lists the clients and their faults. [Its other forms](#clients-and-their-faults) inject and remove these faults.';

/** A usage that needs no example, because its arguments are only literal words, conditions, keys, values, files, numbers or nodes. */
const PLAIN_USAGE =
  /^\w+(?: (?:[a-z]+|\[?(?:CONDITION|KEY|VALUE|OLD|NEW|PREFIX|FILE|TEXT|COMMAND|HOST|RULE|FROM|TO|P|N|NODES?|on\|off)\]?))*$/;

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

function ruleTable(): string {
  const rows = RULE_NAMES.map(name => {
    const { title, paper } = RAFT_RULES[name];
    return `| [${code(name)}](../../examples/rules/${name}.chaos) | ${title} | ${paper.replace(/, “.*/, '')} |`;
  });
  return ['| name and script | rule | Raft paper |', '|---|---|---|', ...rows].join('\n');
}

function conditionTable(): string {
  const rows = CONDITIONS.flatMap(({ manual }) => Object.entries(manual)).map(
    cells => `| ${cells.join(' | ')} |`,
  );
  return ['| condition | holds if |', '|---|---|', ...rows].join('\n');
}

function withPart(manual: string, name: string, text: string): string {
  const mark = `<!-- ${name}: begin (generated) -->`;
  const begin = manual.indexOf(mark);
  const end = manual.indexOf(`<!-- ${name}: end -->`);
  if (begin < 0 || end < begin) throw new Error('the manual has lost its marks');
  return `${manual.slice(0, begin + mark.length)}\n\n${text}\n\n${manual.slice(end)}`;
}

/** Returns the manual with current tables between their markers. @throws Error if a marker is missing */
export const withCurrentTables = (manual: string): string =>
  withPart(withPart(manual, 'commands', manualTables()), 'rules', ruleTable());

/** Like `withCurrentTables`, for the page on scripts. */
export const withCurrentConditions = (manual: string): string =>
  withPart(manual, 'conditions', conditionTable());
