/**
 * Sends lines of the table of races in one pipeline, and gets one reply for each line.
 *
 * @module
 */
import type { CommandOutcome } from '../../../base/client/connection.ts';
import { type PlainReply, plain } from '../../../base/client/reply.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient } from '../probe-client.ts';
import { isScan } from './reply-text.ts';

export interface Line {
  readonly text: string;
  /** One command, or those of a transaction. */
  readonly commands: readonly (readonly string[])[];
}

/** The errors that depend only on the data. For example, the loser of `RENAME` finds no such key. */
const ABOUT_DATA = /no such key|wrongtype|not an integer|index out of range/i;
/** `SCAN` walks through the keys of other programs too. On a server with more of them, its race ends without a verdict. */
const MAX_PAGES = 200;

/** With these errors, a store rejects the command itself, and would do so again. */
const ABOUT_COMMAND = /^(?:ERR|WRONGTYPE|NOPERM|CROSSSLOT|EXECABORT)\b/;

const isFault = (outcome: CommandOutcome): boolean =>
  outcome.kind === 'unknown' || (outcome.kind === 'failed' && !ABOUT_COMMAND.test(outcome.error.message));

/** Returns undefined for a failure, which says nothing about the race. */
function replyOf(outcome: CommandOutcome, name: string | undefined): PlainReply | undefined {
  if (outcome.kind === 'unknown') return undefined;
  if (outcome.kind === 'failed') return ABOUT_DATA.test(outcome.error.message) ? 'error' : undefined;
  const { reply } = outcome;
  const hasFailed =
    name === 'EXEC' && (reply.kind !== 'array' || reply.items.some(({ kind }) => kind === 'error'));
  return hasFailed ? undefined : plain(reply);
}

async function send(
  probe: Probe,
  client: ProbeClient,
  commands: Line['commands'],
): Promise<readonly PlainReply[] | null> {
  const outcomes = await client.pipeline(commands);
  probe.hasMetFault ||= outcomes === null || outcomes.some(isFault);
  if (outcomes === null) return null;
  probe.mayWriteLate ||= outcomes.some(({ kind }) => kind === 'unknown');
  const replies = outcomes.map((outcome, at) => replyOf(outcome, commands[at]?.[0]));
  if (replies.every(reply => reply !== undefined)) return replies;
  // The connection may still be inside its transaction.
  if (commands.some(([name]) => name === 'MULTI')) client.dedicate();
  return null;
}

/** Follows the cursor to its end. Resolves with the items of all pages, or with null. */
async function finishScan(
  probe: Probe,
  client: ProbeClient,
  words: readonly string[],
  firstPage: PlainReply,
): Promise<PlainReply[] | null> {
  const items: PlainReply[] = [];
  let page: PlainReply | undefined = firstPage;
  for (let pages = 1; Array.isArray(page); pages++) {
    const [cursor, found]: readonly PlainReply[] = page;
    if (Array.isArray(found)) items.push(...found);
    if (String(cursor) === '0') return items;
    if (pages === MAX_PAGES || probe.site.isStopping()) break;
    page = (await send(probe, client, [words.with(words.indexOf('0'), String(cursor))]))?.[0];
  }
  return null;
}

/** Resolves with null if a command fails. The reply of a transaction is that of its `EXEC`. */
export async function sendLines(
  probe: Probe,
  client: ProbeClient,
  lines: readonly Line[],
): Promise<readonly PlainReply[] | null> {
  const all = await send(
    probe,
    client,
    lines.flatMap(({ commands }) => commands),
  );
  if (all === null) return null;
  let sent = 0;
  const replies = lines.map(({ commands }) => {
    sent += commands.length;
    return all[sent - 1] ?? null;
  });
  const finish = async ({ commands: [words = []] }: Line, at: number): Promise<boolean> => {
    replies[at] = await finishScan(probe, client, words, replies[at] ?? null);
    return replies[at] !== null;
  };
  const finished = await Promise.all(
    lines.flatMap((line, at) => (isScan(line.text) ? finish(line, at) : [])),
  );
  return finished.includes(false) ? null : replies;
}
