/**
 * The whole language on one screen, for `raftkv run --help`.
 *
 * @module
 */
import { wrap } from '../../../base/display/text.ts';
import { COMMAND_NAMES, COMMANDS } from './command-table.ts';
import { COMMAND_GROUPS } from './commands/command-row.ts';
import { CONDITION_FORMS } from './conditions/condition-table.ts';
import { MEASURES } from './conditions/measures.ts';

const WIDTH = 79;
const NAME_WIDTH = 11;

/** Keeps each item on one line. */
const listLines = (items: readonly string[], separator: string, width: number): readonly string[] =>
  wrap(items.map(item => item.replaceAll(' ', '~')).join(separator), width).map(line =>
    line.replaceAll('~', ' '),
  );

const commandLines = (): readonly string[] =>
  COMMAND_GROUPS.flatMap(group =>
    listLines(
      COMMAND_NAMES.filter(name => COMMANDS[name].group === group),
      ' ',
      WIDTH - NAME_WIDTH,
    ).map((line, at) => (at === 0 ? `  ${group}` : '').padEnd(NAME_WIDTH) + line),
  );

/** Of the forms that begin with the same two words, the first one stands for all. */
function conditionLines(): readonly string[] {
  const plain = CONDITION_FORMS.filter(form => !MEASURES.some(measure => form.startsWith(`${measure} `)));
  const firsts = Map.groupBy(plain, form => form.split(' ', 2).join(' '))
    .values()
    .map(([form = '']) => form);
  const others = Object.keys(COMMANDS.expect.forms).filter(form => !form.startsWith('CONDITION'));
  return listLines([...firsts, 'NUMBER OPERATOR NUMBER', ...others], ', ', WIDTH - 2).map(
    line => `  ${line}`,
  );
}

export const languageSummary = (): string =>
  [
    'Commands (`raftkv chaos help COMMAND` explains one):',
    ...commandLines(),
    `${'  script'.padEnd(NAME_WIDTH)}nodes N, config KEY VALUE, at TIME COMMAND, repeat N … end`,
    'Conditions (expect CONDITION [within|for DURATION], wait until CONDITION):',
    ...conditionLines(),
    `  NUMBER: 3 $NAME ${MEASURES.join(' ')}`,
    '  `commit of NODE` is the number of one node. OPERATOR: = != < <= > >=',
  ].join('\n');
