/**
 * The commands that a session has run, and what each of them means for a script.
 *
 * @module
 */
import { WRITING_SCRIPT_COMMANDS } from '../../../base/command-names.ts';
import { isCommandWith } from '../../../store/kv/command-facts.ts';
import type { CommandResult } from '../../control/handle.ts';
import { type Action, type PlainAction, rowOf, withoutTry } from '../language/command-table.ts';
import { keyList, quoteBytes } from '../language/quote.ts';
import type { WrittenKey } from '../language/session-recording.ts';
import { BY_CHANCE, type CallReply } from './recorded-replies.ts';

/** The cluster when a command began or ended. */
export interface Situation {
  readonly atMs: number;
  /** Counts the situations of a session. It orders those with equal times. */
  readonly number: number;
  readonly leader: number | null;
  readonly term: number;
  /** The nodes that do not run, or that are cut off from the leader. */
  readonly outsiders: readonly number[];
  readonly speed: number;
  readonly hasFaults: boolean;
  readonly hasLinkFaults: boolean;
}

export interface RanCommand {
  readonly action: Action;
  readonly typed: string | undefined;
  readonly start: Situation;
  /** Null while the command runs. */
  end: (Situation & { readonly result: CommandResult }) | null;
  /** For a key command that has its outcome. With `start`, that comes after `end`. */
  call: (CallReply & { readonly end: Situation }) | null;
}

/** A change of the members or of the leader may have had an effect, unless it has failed with one of these codes. */
const REFUSALS: readonly string[] = ['bad-node', 'bad-value', 'node-up', 'refused', 'unsupported'];

/** Whether the command has stopped, slowed or moved the time. `resume all` has data if it has resumed a node. */
export function isOfTime({ action, end }: RanCommand): boolean {
  const plain = withoutTry(action);
  return (
    rowOf(plain).group === 'time' ||
    (plain.kind === 'resume' && end?.result.kind === 'done' && !end.result.data)
  );
}

/** A fault that the cluster has refused has changed nothing. In a script, the same line could hit a node. */
export function isRefusedFault({ action, end }: RanCommand): boolean {
  const { group } = rowOf(withoutTry(action));
  if (end === null || group === 'KV' || group === 'session') return false;
  const { result } = end;
  if (group === 'cluster') return result.kind === 'failed' && REFUSALS.includes(result.code);
  return result.kind !== 'done' || result.hasFailed === true;
}

/** Whether the command has the same effect whichever node leads. */
export function ignoresRoles({ action }: RanCommand): boolean {
  const plain = withoutTry(action);
  if ('condition' in plain) return !/"(?:node|at|via)":\{/.test(JSON.stringify(plain.condition));
  return (
    plain.kind === 'say' ||
    (rowOf(plain).group === 'KV' && !('change' in plain) && !('node' in plain && plain.node))
  );
}

export function waitsForElection(action: PlainAction): boolean {
  if (action.kind !== 'wait-until' && (action.kind !== 'expect' || action.limit?.kind !== 'within'))
    return false;
  const { condition } = action;
  return condition.kind === 'leader-is'
    ? condition.negated
    : ['leader-exists', 'converged'].includes(condition.kind);
}

/** Says whether the name or an option of a command sets a TTL, and on what. */
function expiryIn([name = '', ...rest]: readonly string[]): {
  readonly ofFields: boolean;
  readonly isAbsolute: boolean;
} | null {
  const option = rest.find(arg => /^(?:[ep]x(?:at)?|absttl)$/i.test(arg));
  const word = (option ?? name).toLowerCase();
  if (option === undefined && !word.includes('expire') && !word.endsWith('setex')) return null;
  return {
    ofFields: rest.some(arg => arg.toLowerCase() === 'fields'),
    isAbsolute: word.endsWith('at') || word === 'absttl',
  };
}

interface Write {
  readonly call: CallReply;
  readonly atMs: number;
  readonly database: string;
}

function writesIn(commands: readonly RanCommand[]): readonly Write[] {
  const databases = new Map<string | null, string | undefined>();
  return commands.flatMap(({ action, call, start }) => {
    const plain = withoutTry(action);
    const client = 'client' in plain ? plain.client : null;
    if (call === null) return [];
    if (client !== null && /^select$/i.test(call.args[0] ?? '')) databases.set(client, call.args[1]);
    return { call, atMs: start.atMs, database: databases.get(client) ?? '0' };
  });
}

export function writtenKeysOf(commands: readonly RanCommand[], endMs: number): readonly WrittenKey[] {
  const written = new Map<string, WrittenKey>();
  for (const { call, atMs, database } of writesIn(commands)) {
    if (database !== '0') continue;
    const { args } = call;
    const expiry = expiryIn(args);
    for (const key of call.written) {
      const earlier = written.get(key);
      written.delete(key);
      written.set(key, {
        timedForMs: endMs - atMs,
        ...earlier,
        key,
        args,
        ...(call.doubt === BY_CHANCE && { isDrawn: true }),
        ...(expiry?.ofFields === false && {
          hadTtl: true,
          timedForMs: expiry.isAbsolute ? null : endMs - atMs,
        }),
      });
    }
  }
  return [...written.values()];
}

/** Says what the final values of the written keys do not cover. */
export function uncheckedWritesOf(commands: readonly RanCommand[]): readonly string[] {
  const writes = writesIn(commands);
  const keysOf = (some: readonly Write[]): string =>
    keyList([...new Set(some.flatMap(({ call }) => call.written))]);
  const names = writes.flatMap(({ call }) => call.args[0]?.toLowerCase() ?? []);
  const elsewhere = writes.filter(({ call, database }) => database !== '0' && call.written.length > 0);
  const ofFields = writes.filter(({ call }) => call.written.length > 0 && expiryIn(call.args)?.ofFields);
  return [
    ...Map.groupBy(elsewhere, ({ database }) => database)
      .entries()
      .map(
        ([database, own]) =>
          `No line checks the final values in database ${quoteBytes(database)}: ${keysOf(own)}`,
      ),
    ...(ofFields.length > 0
      ? [`No line checks the TTLs of the fields of these keys: ${keysOf(ofFields)}`]
      : []),
    ...(names.some(name => WRITING_SCRIPT_COMMANDS.includes(name))
      ? ['No line checks a key that a Lua script writes without naming it in KEYS.']
      : []),
    ...(names.some(name => name !== 'select' && isCommandWith(name, 'crosses-databases'))
      ? ['No line checks what a command such as MOVE changes in another database.']
      : []),
  ];
}

/** Returns the commands of time that have brought a fault to its moment: a `step drop`, or a fault while a call waits in stopped time. */
export function stepsToFaults(commands: readonly RanCommand[]): ReadonlySet<RanCommand> {
  const needed = new Set<RanCommand>();
  let steps: RanCommand[] = [];
  let openUntil = -1;
  for (const ran of commands) {
    const plain = withoutTry(ran.action);
    const { group } = rowOf(plain);
    if (ran.start.speed > 0) steps = [];
    if (isOfTime(ran)) steps.push(ran);
    if (group === 'KV') openUntil = Math.max(openUntil, ran.call?.end.number ?? Number.POSITIVE_INFINITY);
    const hitsCall = group !== 'KV' && group !== 'session' && !isOfTime(ran) && ran.start.number < openUntil;
    if (hitsCall || (plain.kind === 'follow' && plain.move === 'drop'))
      for (const step of steps.splice(0)) needed.add(step);
  }
  return needed;
}
