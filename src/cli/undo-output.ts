/**
 * Prints the plan and the result of `raftkv undo`, as text and as JSON.
 *
 * @module
 */
import { plainCount } from '../base/text/count.ts';
import { localTime } from '../base/text/local-time.ts';
import { shellCommand } from '../base/text/shell.ts';
import type { DatabaseKey } from '../cluster/data/affected-keys.ts';
import { rangesText } from '../cluster/data/log-timeline.ts';
import { commandLine, textOfArgument, wordOf } from '../cluster/data/stored-entry.ts';
import { markerIn } from '../ops/undo/marker.ts';
import type {
  Conflict,
  Conflicts,
  Counts,
  KeySize,
  Listed,
  LoggedCommand,
  UndoPlan,
} from '../ops/undo/plan.ts';
import type { ConflictRule } from '../ops/undo/restoration.ts';
import type { UndoResult } from '../ops/undo/run-undo.ts';
import { keyJson, keyLines, keyText, LISTED, restLines } from './key-lines.ts';

const LATER_COMMANDS = 3;
const COMMANDS_OF_A_TRANSACTION = 3;
const LINE_CHARACTERS = 160;
const COUNTS_IN_A_LINE = 8;

function commandText({ commands }: LoggedCommand): string {
  if (commands === null) return '(no longer in the history)';
  if (commands.length === 0) return '(a blocked client)';
  const marker = markerIn(commands);
  if (marker !== null) return `(the undo ${wordOf(marker)})`;
  const lines = commands.slice(0, COMMANDS_OF_A_TRANSACTION).map(commandLine).map(shortened);
  const more = commands.length - lines.length;
  return commands.length === 1
    ? lines.join('')
    : ['MULTI', ...lines, ...(more > 0 ? [`… (${more} more)`] : []), 'EXEC'].join('; ');
}

/** The line has passed the filter for secrets, so no cut can hide a secret from that filter. */
function shortened(line: string): string {
  const characters = Array.from(line);
  return characters.length > LINE_CHARACTERS ? `${characters.slice(0, LINE_CHARACTERS).join('')}…` : line;
}

const loggedLine = (command: LoggedCommand): string =>
  `${command.place}  ${localTime(command.timeMs)}  ${command.database === 0 ? '' : `db ${command.database}  `}${commandText(command)}`;

const keySection = (keys: Listed<DatabaseKey>, head: (count: string) => string): readonly string[] =>
  keys.count === 0 ? [] : [`${head(plainCount(keys.count, 'key'))}:`, ...keyLines(keys.items, keys.count)];

const UNITS: Readonly<Partial<Record<KeySize['type'], readonly [one: string, several: string]>>> = {
  string: ['byte', 'bytes'],
  hash: ['field', 'fields'],
  stream: ['entry', 'entries'],
};

const sizeText = ({ type, size }: KeySize): string =>
  `${size} ${(UNITS[type] ?? ['element', 'elements'])[size === 1 ? 0 : 1]}`;

/** Example: `wait  (list: 38 elements before, missing now)`. */
function conflictLine(conflict: Conflict): string {
  const { before, now } = conflict;
  const type = (before ?? now)?.type;
  const text = (state: KeySize | null): string =>
    state === null ? 'missing' : `${state.type === type ? '' : `a ${state.type} of `}${sizeText(state)}`;
  return `  ${keyText(conflict)}  (${type === undefined ? '' : `${type}: `}${text(before)} before, ${text(now)} now)`;
}

/** Lists the keys with later commands. */
function conflictSection(conflicts: Conflicts, head: (count: string) => string): readonly string[] {
  const count = conflicts.count - conflicts.expiring;
  if (count === 0) return [];
  const lines = new Map(conflicts.commands.map(command => [command.place, command]));
  const keys = conflicts.items.slice(0, Math.min(count, LISTED)).flatMap(conflict => [
    conflictLine(conflict),
    ...conflict.later.items
      .slice(0, LATER_COMMANDS)
      .flatMap(place => lines.get(place) ?? [])
      .map(each => `    ${loggedLine(each)}`),
    ...(conflict.later.count > LATER_COMMANDS
      ? [`    … and ${conflict.later.count - LATER_COMMANDS} more`]
      : []),
  ]);
  return [`${head(plainCount(count, 'key'))}:`, ...keys, ...restLines(count)];
}

function expiringSection({ expiring, items }: Conflicts): readonly string[] {
  if (expiring === 0) return [];
  return [
    `conflict: ${plainCount(expiring, 'key')} had a deadline, as sessions and locks have, on the key or on a field that is now missing. A client may have seen it missing:`,
    ...items.slice(-Math.min(expiring, LISTED)).map(conflictLine),
    ...restLines(expiring),
  ];
}

function countsLine(head: string, counts: Counts, nameOf: (name: string) => string): readonly string[] {
  const texts = counts.slice(0, COUNTS_IN_A_LINE).map(([name, count]) => `${count} ${nameOf(name)}`);
  const rest = counts.slice(COUNTS_IN_A_LINE).reduce((sum, [, count]) => sum + count, 0);
  return counts.length === 0
    ? []
    : [`  ${head}: ${[...texts, ...(rest > 0 ? [`${rest} others`] : [])].join(', ')}`];
}

const summaryLines = ({ summary, restore, delete: deletions, conflicts }: UndoPlan): readonly string[] => [
  `summary: ${plainCount(restore.count, 'key')} to restore, ${deletions.count} to delete, ${plainCount(conflicts.count, 'conflict')}`,
  ...countsLine('by command', summary.commands, name => name),
  ...countsLine('keys by database', summary.databases, database => `in db ${database}`),
  ...countsLine('keys by prefix', summary.prefixes, prefix =>
    prefix === '' ? 'without a prefix' : wordOf(`${prefix}*`),
  ),
];

const laterWrites = ({ writes }: Conflicts): string => plainCount(writes, 'later write');

export function planLines(plan: UndoPlan): readonly string[] {
  const { searched, commands, functions, unchanged, dropped } = plan;
  return [
    ...summaryLines(plan),
    ...(plan.isResumed
      ? [
          'An earlier run of this command has not finished, so its selection applies. The run after that selects anew.',
        ]
      : []),
    ...(searched === null ? [] : [`searched the history: ${rangesText([searched])}`]),
    `undo ${plainCount(commands.count, 'command')}:`,
    ...commands.items.map(command => `  ${loggedLine(command)}`),
    ...restLines(commands.count),
    ...keySection(plan.restore, keys => `restore ${keys}`),
    ...keySection(plan.delete, keys => `delete ${keys}`),
    ...keySection(plan.expired, keys => `cannot restore ${keys} that would have expired by now`),
    ...(functions.length === 0
      ? []
      : [
          `cannot restore function libraries: ${functions.map(wordOf).join(', ')}`,
          `  raftkv backup --before ${plan.since} saves their earlier code`,
        ]),
    ...(unchanged === 0 ? [] : [`already as before: ${plainCount(unchanged, 'key')}`]),
    ...conflictSection(dropped, keys => `an earlier run has dropped ${laterWrites(dropped)} of ${keys}`),
    ...conflictSection(plan.conflicts, keys => `conflict: other commands have since used ${keys}`),
    ...expiringSection(plan.conflicts),
  ];
}

const choicesFor = (conflicts: Conflicts): readonly string[] => [
  `--keep-newer restores only the other keys. --overwrite also restores the conflicts, and drops ${laterWrites(conflicts)}.`,
  ...(conflicts.expiring === 0
    ? []
    : [
        `--with-expiring restores the ${plainCount(conflicts.expiring, 'key')} with a deadline, and so revives ended sessions and released locks.`,
      ]),
];

/** A blocked client has no `ENTRY.COMMAND`, so its time stands for it. */
function certainStartOf({ commands: { items }, since }: UndoPlan): string {
  const [first] = items;
  return first === undefined || since.includes('.') ? since : localTime(first.timeMs);
}

function ageText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} days`;
}

/** @param words the arguments of `raftkv` */
function tooOldLines(plan: UndoPlan, ageMs: number, words: readonly string[]): readonly string[] {
  const kept = words.filter(
    (word, at) => !/^--(?:since(?:=|$)|apply$)/.test(word) && words[at - 1] !== '--since',
  );
  return [
    `Nothing was changed. The first selected command is ${ageText(ageMs)} old, so --apply needs a date, a duration or an existing ENTRY.COMMAND.`,
    'For the last five minutes, use --since 5m. To undo all of this plan, run:',
    `  ${shellCommand(['raftkv', ...kept, '--since', certainStartOf(plan), '--apply'])}`,
  ];
}

/** Says how to select less than a `--match` has found. */
function narrowingLines(plan: UndoPlan): readonly string[] {
  const { commands, last, until } = plan;
  return [
    `To select exactly these commands, use --since ${certainStartOf(plan)} --until ${until}.`,
    ...(commands.count === 1 || last === null
      ? []
      : [`To undo only the last one, add ${last.place}:`, `  ${loggedLine(last)}`]),
  ];
}

const needsStartText = ({ commands }: UndoPlan): string =>
  `--match selects ${commands.count} commands of any age, so --apply needs --since or ENTRY.COMMAND.`;

/** @param isOpenEnded whether a later run could select other commands @param words the arguments of `raftkv` */
export function previewLines(
  plan: UndoPlan,
  rule: ConflictRule,
  isOpenEnded: boolean,
  words: readonly string[],
): readonly string[] {
  const { restore, delete: deletions, conflicts, needsStart, doubtfulAgeMs } = plan;
  const narrowing = isOpenEnded ? narrowingLines(plan) : [];
  if (restore.count + deletions.count + conflicts.count === 0)
    return ['Nothing to do.', ...narrowing.slice(1)];
  return [
    ...(needsStart || doubtfulAgeMs === null
      ? [`Nothing was changed. ${needsStart ? needsStartText(plan) : 'Add --apply to undo this.'}`]
      : tooOldLines(plan, doubtfulAgeMs, words)),
    ...narrowing,
    ...(conflicts.count === 0 || rule === 'keep' ? [] : choicesFor(conflicts)),
  ];
}

/** @param words the arguments of `raftkv` */
export function resultLines(
  plan: UndoPlan,
  result: UndoResult,
  rule: ConflictRule,
  words: readonly string[],
): readonly string[] {
  const { refusal, restored, deleted, newConflicts, overwritten, unplanned, left, failure } = result;
  if (refusal === 'no-start')
    return [`Nothing was changed. ${needsStartText(plan)}`, ...narrowingLines(plan)];
  if (refusal === 'too-old') return tooOldLines(plan, plan.doubtfulAgeMs ?? 0, words);
  if (refusal === 'conflicts')
    return ['Nothing was changed, because of the conflicts.', ...choicesFor(plan.conflicts)];
  const kept = rule === 'keep' ? plan.conflicts.count + newConflicts.count : 0;
  const { expiring } = plan.conflicts;
  return [
    `restored ${plainCount(restored, 'key')}, deleted ${plainCount(deleted, 'key')}` +
      (rule === 'overwrite' ? `, dropped ${laterWrites(overwritten)}` : ''),
    ...conflictSection(
      newConflicts,
      keys => `conflict: clients have used ${keys} since the plan, so undo has not touched them`,
    ),
    ...conflictSection(
      unplanned,
      keys => `dropped writes that came just before the undo, and had left no trace. Check ${keys}`,
    ),
    ...keySection(left, keys => `${keys} left to do${result.isInDoubt ? ', some of which may be done' : ''}`),
    ...(failure !== null || left.count > 0 ? ['Run the same command again to finish.'] : []),
    ...(newConflicts.count > 0 && rule !== 'keep'
      ? [
          'To finish, run the same command with --keep-newer, or stop these clients and run it with --overwrite.',
        ]
      : []),
    ...(result.isConfirmed || failure !== null
      ? []
      : [
          'This host has stopped following the cluster, so undo may have dropped a write unseen. Run the same command on another host to check that.',
        ]),
    ...(restored + deleted > 0 ? [`To undo this undo, use --match ${plan.marker}`] : []),
    ...(kept === 0
      ? []
      : [
          `--keep-newer has left out ${plainCount(kept, 'key')}${expiring === 0 ? '' : `, ${expiring} of them only for their deadline: --with-expiring restores those`}.`,
        ]),
  ];
}

const commandJson = ({ commands, ...command }: LoggedCommand) => ({
  ...command,
  time: localTime(command.timeMs),
  commands: commands?.map(words => words.map(textOfArgument)) ?? null,
});

const conflictsJson = ({ items }: Conflicts) =>
  items.map(item => ({ ...item, ...keyJson(item), later: item.later.items }));

export function undoJson(plan: UndoPlan, result: UndoResult | null): object {
  const later = [plan.conflicts, plan.dropped, result?.newConflicts, result?.overwritten].flatMap(
    each => each?.commands ?? [],
  );
  return {
    ...plan,
    summary: {
      commands: Object.fromEntries(plan.summary.commands),
      databases: Object.fromEntries(plan.summary.databases),
      prefixes: Object.fromEntries(
        plan.summary.prefixes.map(([prefix, count]) => [textOfArgument(prefix), count]),
      ),
    },
    commands: plan.commands.items.map(commandJson),
    last: plan.last && commandJson(plan.last),
    restore: plan.restore.items.map(keyJson),
    delete: plan.delete.items.map(keyJson),
    expired: plan.expired.items.map(keyJson),
    functions: plan.functions.map(textOfArgument),
    conflicts: conflictsJson(plan.conflicts),
    dropped: conflictsJson(plan.dropped),
    laterCommands: [...new Map(later.map(command => [command.place, command])).values()].map(commandJson),
    result: result && {
      ...result,
      newConflicts: conflictsJson(result.newConflicts),
      overwritten: conflictsJson(result.overwritten),
      unplanned: conflictsJson(result.unplanned),
      droppedWrites: result.overwritten.writes,
      left: result.left.items.map(keyJson),
    },
  };
}
