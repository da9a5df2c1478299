/**
 * Describes what client libraries do after a missing reply or an error, and which settings control this. The
 * information comes from the source code of the named versions.
 *
 * @module
 */

import type { ProgramOperation } from './operation.ts';

/** Client library, as a connection identifies it with CLIENT SETINFO. */
export interface ClientLibrary {
  readonly name: string;
  /** Empty if the library did not send its version. */
  readonly version: string;
}

interface CommandProfiles {
  /** Describes who retries a command that got no reply. */
  readonly sendsAgain: string;
  /** True if the library, with its default settings, may resend such a command without an error. */
  readonly resends?: true;
  /** The same for MULTI … EXEC, if it is different. */
  readonly sendsTransactionsAgain?: string;
  /** Describes who retries a command that was rejected. */
  readonly afterRefusal: string;
  /** Setting for the delay between connection attempts. */
  readonly reconnects: string;
  /** True if the library queues its calls, and gives each reply to the oldest call even if nobody waits for it any more. */
  readonly matchesReplies?: true;
}

const RETRY_PROFILES: Readonly<Record<string, CommandProfiles>> = {
  // Source: built/Redis.js, redis/RedisOptions.js and redis/event_handler.js of 6.0.0
  ioredis: {
    resends: true,
    sendsAgain:
      'ioredis retries commands that got no reply, unless autoResendUnfulfilledCommands is false (6.1.0 and later then reject them; in 6.0.0 their promises never settle)',
    // Source: abortIncompletePipelines
    sendsTransactionsAgain:
      'ioredis sends a whole transaction again if it got none of its replies, and rejects one that was interrupted after its first reply (6.0.0)',
    afterRefusal: 'ioredis retries a rejected command if reconnectOnError returns 2 for the error (6.0.0)',
    reconnects: 'retryStrategy of ioredis',
    matchesReplies: true,
  },
  // Source: dist/lib/client/commands-queue.js and socket.js of @redis/client 6.3.1
  'node-redis': {
    sendsAgain: 'node-redis does not retry commands that got no reply (6.3.1)',
    afterRefusal: 'node-redis does not retry rejected commands (6.3.1)',
    reconnects: 'socket.reconnectStrategy of node-redis',
    matchesReplies: true,
  },
  // Source: options.go and error.go of 9.22.0
  'go-redis': {
    resends: true,
    sendsAgain:
      'go-redis retries commands that got no reply MaxRetries times; 0 means three times, and only -1 turns retries off (v9)',
    afterRefusal:
      'go-redis retries after some errors, such as LOADING, READONLY and CLUSTERDOWN, but not after OOM (v9)',
    reconnects: 'MinRetryBackoff, MaxRetryBackoff and DialerRetryTimeout of go-redis',
  },
  // Source: redis/client.py, connection.py and _defaults.py of 6.0.0 and 8.1.0
  'redis-py': {
    resends: true,
    sendsAgain:
      'redis-py retries commands that got no reply as often as its option retry allows. By default, Redis() retries three times in 6.0.0 and ten times in 8.1.0, and from_url() never; before 6.0.0, retry needs retry_on_error too',
    // Source: Pipeline._disconnect_raise_reset and Redis.transaction of 4.3.4
    sendsTransactionsAgain:
      'redis-py raises WatchError if the connection breaks under WATCH, and transaction() then runs its function again (4.3.4). Its option retry repeats transactions too',
    afterRefusal: 'redis-py retries a rejected command only if its option retry includes the error',
    reconnects: 'the backoff in the option retry of redis-py',
  },
};

const OTHERS: CommandProfiles = {
  sendsAgain: 'many client libraries retry commands that got no reply',
  afterRefusal: 'few client libraries retry rejected commands',
  reconnects: 'see the options of the client library',
};

/** Describes who retries this operation if it gets no reply. */
export function sendsAgain(library: ClientLibrary | null, { call }: ProgramOperation): string {
  // Before version 5, redis-py does not send its name.
  const isPython = /\.py:\d+$/.test(call.source ?? '');
  const profiles = retryProfileOf(library ?? (isPython ? { name: 'redis-py', version: '' } : null));
  const isTransaction = call.args[0]?.toLowerCase() === 'exec';
  return (isTransaction ? profiles.sendsTransactionsAgain : undefined) ?? profiles.sendsAgain;
}

/** Returns the entry for a library. Some libraries add details to their name: `ioredis(tag)`, `go-redis(,go1.23)`. */
export const retryProfileOf = (library: ClientLibrary | null): CommandProfiles =>
  RETRY_PROFILES[library?.name.replace(/[(_].*$/, '') ?? ''] ?? OTHERS;
