/**
 * Reads for the gateway's own use, such as key versions for WATCH and the number of keys for INFO.
 *
 * @module
 */
import type { CommandArguments, Engine, Outcome, ReadConsistency } from '../../../store/engine/engine.ts';
import { failureReply, refusal } from '../../../store/engine/outcome-replies.ts';
import { type ErrorReply, isErrorReply, type Reply } from '../../../store/kv/replies/reply.ts';
import type { Batches } from '../batching/batches.ts';
import { Segment } from '../batching/segment.ts';
import type { Submitter } from '../batching/submitter.ts';
import type { CommandTable } from '../gateway-command.ts';

/** Returns one reply for each command. Errors of the store are returned as replies. `onIndex` gets the log index of the state. */
export function runRead(
  batches: Batches,
  table: CommandTable,
  commands: readonly CommandArguments[],
  consistency: ReadConsistency,
  database: number,
  onIndex?: (index: number) => void,
): Promise<readonly Reply[]> {
  const segment = new Segment();
  segment.database = database;
  for (const args of commands) {
    const entry = table.find(args[0] ?? '');
    if (entry?.kind !== 'store') throw new TypeError(`${args[0]} is no command of the store`);
    segment.add(entry.command, args, 0);
  }
  return new Promise(resolve => {
    const replies: Reply[] = [];
    const failRest = (reply: Reply): void =>
      resolve(commands.map((_, at) => (at < replies.length ? (replies[at] ?? null) : reply)));
    const submit = (): void => {
      if (!batches.submit(submitter)) failRest(refusal('overloaded', 'too much is in flight; not executed'));
    };
    const submitter: Submitter = {
      segment,
      consistency,
      settle: (outcome: Outcome, first: number) => {
        if (outcome.kind !== 'done') return failRest(failureReply(outcome));
        onIndex?.(outcome.index);
        replies.push(...outcome.replies.slice(first, first + segment.commands.length));
        segment.next();
        return segment.isEmpty ? resolve(replies) : submit();
      },
    };
    submit();
  });
}

const CANNOT_CATCH_UP = refusal('read-only', 'this node cannot write to its disk, so it gets no new entries');

/**
 * Waits until this replica has applied all acknowledged writes, and the expiry of those `keys` whose time is up. A result with a refusal means
 * that a retry is useless for now.
 */
export async function catchUpReplica(
  batches: Batches,
  table: CommandTable,
  engine: Pick<Engine, 'progress'>,
  keys: readonly string[] = [],
  database = 0,
): Promise<{ readonly isCaughtUp: boolean; readonly refusal?: ErrorReply }> {
  const result = { isRead: false, isBehind: false };
  const words = keys.length === 0 ? ['exists', ''] : ['exists', ...keys];
  const [reply = null] = await runRead(batches, table, [words], 'linearizable', database, index => {
    result.isRead = true;
    // The leader executes the reads of a node with a full disk.
    result.isBehind = (engine.progress?.().lastApplied ?? index) < index;
  });
  if (keys.length > 0 && result.isRead && isErrorReply(reply)) return { isCaughtUp: false, refusal: reply };
  return result.isBehind ? { isCaughtUp: false, refusal: CANNOT_CATCH_UP } : { isCaughtUp: result.isRead };
}
