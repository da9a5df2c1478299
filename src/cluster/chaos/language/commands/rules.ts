/**
 * The command that lists the rules of Raft, and turns them off and on.
 *
 * @module
 */
import { wrap } from '../../../../base/display/text.ts';
import { isSafetyRule, RAFT_RULES, RULE_NAMES, type RuleName } from '../../../../contract/raft-rules.ts';
import type { ClusterAction } from '../../../common/actions/action.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import type { Caller } from '../execution/session-clients.ts';
import { words } from '../quote.ts';
import { command } from './command-row.ts';

/** `name` is null for all rules. */
type ShowRules = { readonly kind: 'show-rules'; readonly name: RuleName | null };
type RuleAction = ClusterAction<'rule'> | ShowRules;

const NAME_WIDTH = Math.max(...RULE_NAMES.map(name => name.length));
const LINE_WIDTH = 76;

function readRule(reader: ArgumentReader): RuleAction {
  if (reader.atEnd) return { kind: 'show-rules', name: null };
  const typed = reader.peekText();
  // The lab and the simulator name a rule after its mutant.
  const meant = RULE_NAMES.find(name => RAFT_RULES[name].mutant === typed);
  const name = reader.choice(RULE_NAMES, meant ?? `a rule: ${RULE_NAMES.join(', ')}`);
  if (reader.atEnd) return { kind: 'show-rules', name };
  return { kind: 'rule', name, isOn: reader.choice(['off', 'on'], 'off or on') === 'on' };
}

const summaryOf = (name: RuleName, state: string): string =>
  `${name.padEnd(NAME_WIDTH)}  ${state}${RAFT_RULES[name].title}`;

function explanationOf(name: RuleName): readonly string[] {
  const { text, why, without, paper } = RAFT_RULES[name];
  const place = paper.startsWith('dissertation') ? `Raft ${paper}` : `Raft paper, ${paper}`;
  return [`${text} (${place})`, `Why: ${why}`, `Off: ${without}`].flatMap(line => wrap(line, LINE_WIDTH));
}

function showRules({ name }: ShowRules, { control }: ExecutionContext): CommandAnswer {
  const off = control.status().rules?.off ?? [];
  const lineOf = (rule: RuleName): string => summaryOf(rule, off.includes(rule) ? 'OFF  ' : 'on   ');
  const lines = name === null ? RULE_NAMES.map(lineOf) : [lineOf(name), ...explanationOf(name)];
  return { text: lines.join('\n') };
}

async function switchRule(
  action: ClusterAction<'rule'>,
  { control }: ExecutionContext,
  { isLocal }: Caller,
): Promise<CommandAnswer> {
  const { name, isOn } = action;
  if (!isLocal) {
    const who = 'only the program that has started the cluster may switch a rule, and no client of a port';
    throw new ControlError(
      'refused',
      `${who}. Use \`raftkv run SCRIPT\`, or \`raftkv-tui\` without \`--connect\``,
    );
  }
  await control.perform(action);
  if (!isOn) return { text: `${name} is off. ${RAFT_RULES[name].without}` };
  const mayBeDamaged = isSafetyRule(name) && control.status().rules?.everOff.includes(name) === true;
  return { text: `${name} is on${mayBeDamaged ? '. Its damage stays until you start a fresh cluster' : ''}` };
}

export const RULE_COMMANDS = {
  rule: command<RuleAction>({
    group: 'nodes',
    forms: {
      '[RULE]': 'Lists the rules of Raft, or explains one.',
      'RULE off': 'Makes all nodes break the rule.',
      'RULE on': 'Restores the rule. Its damage stays.',
    },
    examples: ['rule vote-once', 'rule commit-needs-majority off', 'rule fsync on'],
    details: () => ['rules:', ...RULE_NAMES.map(name => `  ${summaryOf(name, '')}`)],
    change: { stays: '`rule NAME on` restores the rule, but its damage stays' },
    parse: readRule,
    print: action =>
      words('rule', action.name ?? '', action.kind === 'rule' ? (action.isOn ? 'on' : 'off') : ''),
    run: (action, context, caller) =>
      action.kind === 'rule' ? switchRule(action, context, caller) : showRules(action, context),
    logs: { rule: 'fault', 'show-rules': null },
  }),
};
