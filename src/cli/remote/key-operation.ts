/**
 * The path of every operation on keys of `raftkv client`. A node runs the command, and a running `record` then gets its line.
 *
 * @module
 */
import { ClientError, type ClientReply, plain } from '../../base/client/index.js';
import { OperationFailed } from '../../base/console/cli-error.js';
import { printError } from '../../base/console/terminal.js';
import { messageOf } from '../../base/text/errors.js';
import { casRefusal, kvArguments } from '../../cluster/chaos/language/commands/kv.js';
import type { KvAction } from '../../cluster/chaos/language/kv-action.js';
import { print } from '../../cluster/chaos/language/print.js';
import { RECORD_REQUEST } from '../../cluster/chaos/owner-requests.js';
import type { KvResult } from '../../cluster/common/actions/action.js';
import { withStoppedTimeHint } from './command-line.js';
import { explained, type LocatedCluster, runOnControl } from './connection.js';
import { blockingMsOf, KeysElsewhere, runKeyCommand } from './key-command.js';
import { printedReply } from './printed-reply.js';

/** `text` has the form of redis-cli. `value` has the bytes that `get` has found. */
type Answer = Pick<KvResult, 'text' | 'value'>;

/** @throws OperationFailed */
export const runKeyOperation = (
  config: LocatedCluster,
  action: KvAction,
  database: number,
): Promise<Answer> =>
  withStoppedTimeHint(config, () =>
    explained(() => runAtNode(config, action, database)).catch(error => {
      if (error instanceof KeysElsewhere) return relay(config, action, database, error);
      throw error;
    }),
  );

async function runAtNode(config: LocatedCluster, action: KvAction, database: number): Promise<Answer> {
  const words = kvArguments(action);
  const printsReply = action.kind !== 'get' && action.kind !== 'put';
  const choices = { keepsTypes: printsReply, failsWhenFull: printsReply };
  let reply: ClientReply;
  try {
    reply = await runKeyCommand(config, words, database, choices);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    // A script may have written before its error.
    if (!error.certain || error.code === 'reply') await record(config, action, database, 'try ');
    if (!printsReply || !error.certain || error.code !== 'reply') throw error;
    throw new OperationFailed(printedReply(words, { kind: 'error', text: error.message }));
  }
  const isNil = reply.kind === 'nil';
  if (isNil && action.kind === 'cas') throw new OperationFailed(casRefusal(action));
  // In a replay, a pop that has timed out could take a later element.
  if (!isNil || blockingMsOf(words) === 0) await record(config, action, database);
  if (printsReply) return { text: printedReply(words, reply), value: null };
  return { text: '', value: isNil ? null : String(plain(reply)) };
}

/** Lets the server pass the command to the leader, and record it. That needs an admin and database 0, and never waits for data. */
async function relay(
  config: LocatedCluster,
  action: KvAction,
  database: number,
  { message }: KeysElsewhere,
): Promise<Answer> {
  const refusal = new OperationFailed(`${message}; connect to the leader`);
  if (database !== 0) throw refusal;
  const { text, data } = await runOnControl(config, print(action)).catch(error => {
    throw messageOf(error).startsWith('NOPERM') ? refusal : error;
  });
  const result = data as KvResult | undefined;
  const wouldWait = result?.reply?.type === 'nil' && blockingMsOf(kvArguments(action)) > 0;
  // An old server replies only with text.
  if (wouldWait || (result === undefined && action.kind === 'get')) throw refusal;
  return { text, value: result?.value ?? null };
}

/** Never rejects, because the command has its outcome already. Only an admin may add to a recording. */
async function record(
  config: LocatedCluster,
  action: KvAction,
  database: number,
  prefix = '',
): Promise<void> {
  const answer = await runOnControl(config, RECORD_REQUEST).catch(() => null);
  if (answer?.data !== true) return;
  try {
    for (const line of linesOf(action, database))
      await runOnControl(config, `${RECORD_REQUEST} ${prefix}${line}`);
  } catch (error) {
    printError(`warning: the recording may lack this command: ${messageOf(error)}`);
  }
}

/** A blocking pop gets `start`, because it may reach the recording before the push that has served it. */
function linesOf(action: KvAction, database: number): readonly string[] {
  const blocks = blockingMsOf(kvArguments(action)) > 0;
  if (database === 0 && !blocks) return [print(action)];
  const client = `as client-${process.pid}`;
  const call = `${client} ${blocks ? 'start ' : ''}${print(action)}`;
  return database === 0 ? [call] : [`${client} select ${database}`, call];
}
