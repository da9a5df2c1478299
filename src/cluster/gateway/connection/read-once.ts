/**
 * Reads for the gateway's own use, such as key versions for WATCH and the number of keys for INFO.
 *
 * @module
 */
import type { CommandArguments, Outcome, ReadConsistency } from '../../../store/engine/engine.js';
import { failureReply, refusal } from '../../../store/engine/outcome-replies.js';
import type { Reply } from '../../../store/kv/replies/reply.js';
import type { Batches } from '../batching/batches.js';
import { Segment } from '../batching/segment.js';
import type { Submitter } from '../batching/submitter.js';
import type { CommandTable } from '../gateway-command.js';

/** Returns one reply for each command. Errors of the store are returned as replies. */
export function runRead(
  batches: Batches,
  table: CommandTable,
  commands: readonly CommandArguments[],
  consistency: ReadConsistency,
  database: number,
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
        replies.push(...outcome.replies.slice(first, first + segment.commands.length));
        segment.next();
        return segment.isEmpty ? resolve(replies) : submit();
      },
    };
    submit();
  });
}
