/**
 * Commands that Redis does not have: exactly-once sessions, and key versions for WATCH.
 *
 * @module
 */

import { OPCODE_ONCE } from '../batch/batch.ts';
import type { Command, Context } from '../execution/command.ts';
import { BY_ARGUMENTS } from '../execution/costs.ts';
import { ALL_KEYS, NO_KEYS } from '../execution/key-places.ts';
import { parsePosition } from '../numbers/integer.ts';
import { NOT_AN_INTEGER } from '../replies/error-replies.ts';
import { error, OK, type Reply, simple } from '../replies/reply.ts';

export const NO_SESSION = error(
  'NOSESSION no such session: this command was not executed; if it is a retry, its earlier outcome is unknown',
);
export const RESULT_FORGOTTEN = error(
  'NOSESSION the result of this sequence is no longer kept: not executed now; its earlier outcome is unknown',
);

function session(context: Context, args: readonly string[]): Reply {
  context.save(context.sessions);
  if (args.length === 0) return context.sessions.open(context.nowMs);
  const [verb = '', idText = ''] = args;
  if (args.length !== 2 || verb.toUpperCase() !== 'CLOSE') {
    return error('ERR syntax error, expected RAFT.SESSION [CLOSE session]');
  }
  const id = parsePosition(idText);
  if (id === null) return NOT_AN_INTEGER;
  return context.sessions.close(id) ? OK : NO_SESSION;
}

function version(context: Context, args: readonly string[]): Reply {
  return args.map(key => context.store.versionOf(key));
}

export const RAFT_COMMANDS: readonly Command[] = [
  {
    name: 'raft.session',
    opcode: 1000,
    arity: -1,
    cost: BY_ARGUMENTS,
    access: 'write',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Opens an exactly-once session and returns its number; CLOSE ends one',
    execute: session,
  },
  {
    name: 'raft.once',
    opcode: OPCODE_ONCE,
    arity: -4,
    cost: BY_ARGUMENTS,
    access: 'write',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'RAFT.ONCE session sequence command …: runs at most once; a retry gets the first result',
    // Never called: the batch encodes this command as a wrapper (`batch.ts`), which the state machine unwraps itself.
    execute: () => simple('not reached'),
  },
  {
    name: 'raft.version',
    opcode: 1001,
    arity: -2,
    cost: BY_ARGUMENTS,
    access: 'read',
    family: 'raft',
    keys: ALL_KEYS,
    summary: 'Returns the versions of keys, 0 for a missing key. Each change gives a key another version',
    execute: version,
  },
];
