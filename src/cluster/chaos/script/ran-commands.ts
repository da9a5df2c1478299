/**
 * The commands that a session has run, and what each of them means for a script.
 *
 * @module
 */
import type { CommandResult } from '../../control/handle.ts';
import { type Action, type PlainAction, rowOf, withoutTry } from '../language/command-table.ts';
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

export function writtenKeysOf(commands: readonly RanCommand[]): readonly WrittenKey[] {
  const written = new Map<string, WrittenKey>();
  const databases = new Map<string | null, string | undefined>();
  for (const { action, call } of commands) {
    const plain = withoutTry(action);
    const client = 'client' in plain ? plain.client : null;
    if (call === null) continue;
    const { args } = call;
    if (client !== null && /^select$/i.test(args[0] ?? '')) databases.set(client, args[1]);
    if ((databases.get(client) ?? '0') !== '0') continue;
    for (const key of call.written) {
      const isDrawn = call.doubt === BY_CHANCE || written.get(key)?.isDrawn === true;
      written.delete(key);
      written.set(key, { key, args, ...(isDrawn && { isDrawn }) });
    }
  }
  return [...written.values()];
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
