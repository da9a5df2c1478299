/**
 * Prints the plan and the result of `raftkv undo`, as text and as JSON.
 *
 * @module
 */
import { plainCount } from '../base/text/count.ts';
import { localTime } from '../base/text/local-time.ts';
import type { DatabaseKey } from '../cluster/data/affected-keys.ts';
import { rangesText } from '../cluster/data/log-timeline.ts';
import { commandLine, textOfArgument, wordOf } from '../cluster/data/stored-entry.ts';
import { markerIn } from '../ops/undo/marker.ts';
import type { Conflicts, Listed, LoggedCommand, UndoPlan } from '../ops/undo/plan.ts';
import type { ConflictRule } from '../ops/undo/restoration.ts';
import type { UndoResult } from '../ops/undo/run-undo.ts';
import { keyJson, keyLines, keyText, restLines } from './key-lines.ts';

const LATER_COMMANDS = 3;
const COMMANDS_OF_A_TRANSACTION = 3;
const LINE_CHARACTERS = 160;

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

function conflictSection(
  { count, items, commands }: Conflicts,
  head: (count: string) => string,
): readonly string[] {
  if (count === 0) return [];
  const lines = new Map(commands.map(command => [command.place, command]));
  const keys = items.flatMap(({ later, ...key }) => [
    `  ${keyText(key)}`,
    ...later.items
      .slice(0, LATER_COMMANDS)
      .flatMap(place => lines.get(place) ?? [])
      .map(each => `    ${loggedLine(each)}`),
    ...(later.count > LATER_COMMANDS ? [`    … and ${later.count - LATER_COMMANDS} more`] : []),
  ]);
  return [`${head(plainCount(count, 'key'))}:`, ...keys, ...restLines(count)];
}

export function planLines(plan: UndoPlan): readonly string[] {
  const { searched, commands, functions, unchanged } = plan;
  return [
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
    ...conflictSection(plan.conflicts, keys => `conflict: other commands have since written to ${keys}`),
  ];
}

const choicesFor = ({ writes }: Conflicts): string =>
  `--keep-newer restores only the other keys. --overwrite also restores the conflicts, and drops ${plainCount(writes, 'later write')}.`;

/** @param isOpenEnded whether a later run could select other commands */
export function previewLines(plan: UndoPlan, rule: ConflictRule, isOpenEnded: boolean): readonly string[] {
  const { restore, delete: deletions, conflicts, since, until } = plan;
  if (restore.count + deletions.count + conflicts.count === 0) return ['Nothing to do.'];
  const pin = isOpenEnded ? ` To select exactly these commands, use --since ${since} --until ${until}.` : '';
  const choices = conflicts.count === 0 || rule === 'keep' ? [] : [choicesFor(conflicts)];
  return [`Nothing was changed. Add --apply to undo this.${pin}`, ...choices];
}

export function resultLines(plan: UndoPlan, result: UndoResult, rule: ConflictRule): readonly string[] {
  const { restored, deleted, newConflicts, overwritten, left, failure } = result;
  if (rule === 'refuse' && plan.conflicts.count > 0)
    return ['Nothing was changed, because of the conflicts.', choicesFor(plan.conflicts)];
  const kept = rule === 'overwrite' ? 0 : plan.conflicts.count + newConflicts.count;
  const dropped = `dropped ${plainCount(overwritten.writes, 'later write')}`;
  return [
    `restored ${plainCount(restored, 'key')}, deleted ${plainCount(deleted, 'key')}` +
      (kept > 0 ? `, kept ${plainCount(kept, 'newer key')}` : '') +
      (rule === 'overwrite' ? `, ${dropped}` : ''),
    ...conflictSection(newConflicts, keys => `conflict: clients have written to ${keys} during the undo`),
    ...(rule === 'overwrite'
      ? []
      : conflictSection(
          overwritten,
          keys => `${dropped} that came just before the undo, and had left no trace. Check ${keys}`,
        )),
    ...keySection(left, keys => `${keys} left to do${result.isInDoubt ? ', some of which may be done' : ''}`),
    ...(failure !== null || left.count > 0 ? ['Run the same command again to finish.'] : []),
    ...(newConflicts.count > 0 && rule === 'refuse'
      ? ['Run the same command with --keep-newer or --overwrite to finish.']
      : []),
    ...(result.isConfirmed || failure !== null
      ? []
      : ['This host has stopped following the cluster, so the commands of the last moments are not listed.']),
    ...(restored + deleted > 0 ? [`To undo this undo, use --match ${plan.marker}`] : []),
  ];
}

const commandJson = ({ commands, ...command }: LoggedCommand) => ({
  ...command,
  time: localTime(command.timeMs),
  commands: commands?.map(words => words.map(textOfArgument)) ?? null,
});

const conflictsJson = ({ items }: Conflicts) =>
  items.map(item => ({ ...keyJson(item), later: item.later.items }));

export function undoJson(plan: UndoPlan, result: UndoResult | null): object {
  const later = [plan.conflicts, result?.newConflicts, result?.overwritten].flatMap(
    each => each?.commands ?? [],
  );
  return {
    ...plan,
    commands: plan.commands.items.map(commandJson),
    restore: plan.restore.items.map(keyJson),
    delete: plan.delete.items.map(keyJson),
    expired: plan.expired.items.map(keyJson),
    functions: plan.functions.map(textOfArgument),
    conflicts: conflictsJson(plan.conflicts),
    laterCommands: [...new Map(later.map(command => [command.place, command])).values()].map(commandJson),
    result: result && {
      ...result,
      newConflicts: conflictsJson(result.newConflicts),
      overwritten: conflictsJson(result.overwritten),
      droppedWrites: result.overwritten.writes,
      left: result.left.items.map(keyJson),
    },
  };
}
