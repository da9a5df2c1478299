/**
 * What a reply of Redis says about its command: whether the command was executed, and whether it can have had an effect.
 *
 * @module
 */

import { blockingMsOf } from '../../../src/base/blocking-commands.ts';
import { BLOCKING_COMMANDS } from '../../../src/base/command-names.ts';
import type { CallOutcome } from '../../../src/contract/calls/recorded-call.ts';
import type { CommandArguments } from '../../../src/store/engine/engine.ts';
import { isErrorReply, QUEUED, type Reply } from '../../../src/store/kv/replies/reply.ts';

/** Errors of commands that were not executed. All other errors are results of a command. */
const REFUSALS =
  /^(?:ASK|BUSY|CLUSTERDOWN|CROSSSLOT|DENIED|EXECABORT|LOADING|MASTERDOWN|MISCONF|MOVED|NOAUTH|NOPERM|NOREPLICAS|NOSCRIPT|OOM|READONLY|TRYAGAIN|WRONGPASS|ERR unknown (?:sub)?command|ERR wrong number of arguments) /;
/** An error inside a script, which keeps what it has written before. */
const IN_SCRIPT = / script: [0-9a-f]{40},/;

export function outcomeOf(reply: Reply): CallOutcome {
  if (reply === QUEUED) return 'queued';
  if (!isErrorReply(reply)) return 'done';
  return REFUSALS.test(`${reply.text} `) && !IN_SCRIPT.test(reply.text) ? 'refused' : 'done';
}

/**
 * Whether the server may answer much later, when there is data.
 *
 * @param name in lower case
 */
export const isBlocking = (name: string, args: CommandArguments): boolean =>
  name === 'wait' ||
  name === 'waitaof' ||
  (BLOCKING_COMMANDS.includes(name) && blockingMsOf([name, ...args.slice(1)]) > 0);

const isNil = (reply: Reply): boolean =>
  reply === null || (typeof reply === 'object' && 'kind' in reply && reply.kind === 'null-array');

/** False for a transaction that was aborted, and for a blocking command that found no data in time. */
export const hasEffect = (name: string, reply: Reply, blocks: boolean): boolean =>
  !(isNil(reply) && (blocks || name === 'exec'));
