/**
 * Finds the lines that send whatever their callers ask for. Such a line is a wrapper, and the place of each call is its caller.
 *
 * @module
 */
import type { CallNote, HookNote, IsTestFile, NotedLine } from './hook-notes.ts';
import { isSetUp } from './match-notes.ts';
import { groupBy } from './search/grouping.ts';

/** Clients send these by themselves, also during another call. */
const isUnasked = ({ words }: CallNote): boolean =>
  isSetUp({ args: words }) || /^(ping|quit|script|multi)$/i.test(words[0] ?? '');

/** Gives each EXEC the names of its commands, because a wrapper may execute the transactions that its callers have filled. */
function withTransactions(calls: readonly CallNote[]): readonly CallNote[] {
  const open = new Map<string, Set<string>>();
  return calls.map(note => {
    const [name, queued] = [note.words[0]?.toLowerCase() ?? '', open.get(note.process)];
    if (name === 'multi') open.set(note.process, new Set());
    else if (name !== 'exec') queued?.add(name);
    else if (open.delete(note.process)) return { ...note, words: [`exec ${[...(queued ?? [])].join(' ')}`] };
    return note;
  });
}

const nameOf = ({ words: [name = ''] }: CallNote): string => name.toLowerCase();

const lineOf = ({ file, line }: NotedLine): string => `${file}:${line}`;

/** Returns the lines that have led to the call, as far as the first line of a test. */
function callersOf({ callers = [] }: CallNote, isTestFile: IsTestFile): readonly string[] {
  const test = callers.findIndex(({ file }) => isTestFile(file));
  return (test === -1 ? callers : callers.slice(0, test)).map(lineOf);
}

/** Whether two of the callers have no command in common. */
function hasOwnCommands(byCaller: Iterable<readonly CallNote[]>): boolean {
  const sets = [...byCaller].map(own => new Set(own.map(nameOf)));
  return sets.some(one => sets.some(other => ![...one].some(name => other.has(name))));
}

/** Whether one call expression has sent several commands. A line that chooses between SET and SETEX has an expression for each. */
function sendsAnyCommand(calls: readonly CallNote[]): boolean {
  const byExpression = groupBy(calls, ({ column }) => column);
  return [...byExpression.values()].some(own => new Set(own.map(nameOf)).size > 1);
}

/** Returns the number of lines that a wrapper has on the stack of its calls; 0 if these calls of one line do not come from a wrapper. */
function depthOf(calls: readonly CallNote[], isTestFile: IsTestFile): number {
  const asked = calls.filter(note => !isUnasked(note));
  const hasScripts = new Set(asked.flatMap(({ script }) => script ?? [])).size > 1;
  if (!hasScripts && !sendsAnyCommand(asked)) return 0;
  const stacks = new Map(asked.map(note => [note, callersOf(note, isTestFile)]));
  const [first = [], ...others] = [...stacks.values()].filter(({ length }) => length > 0);
  const shared = first.findIndex((line, at) => others.some(other => (other[at] ?? line) !== line));
  if (hasScripts) return 1 + Math.max(0, shared);
  const byCaller = groupBy(asked, note => stacks.get(note)?.[shared]);
  byCaller.delete(undefined);
  return hasOwnCommands(byCaller.values()) ? 1 + shared : 0;
}

/** Returns a function that counts the innermost lines of a call which belong to a wrapper of these notes. */
export function wrapperDepths(
  notes: readonly HookNote[],
  isTestFile: IsTestFile,
): (note: CallNote) => number {
  const calls = withTransactions(notes.filter(note => 'words' in note));
  const depths = new Map([...groupBy(calls, lineOf)].map(([line, own]) => [line, depthOf(own, isTestFile)]));
  return note => {
    const depth = depths.get(lineOf(note)) ?? 0;
    return depth === 0 ? 0 : Math.min(depth, callersOf(note, isTestFile).length);
  };
}
