/**
 * Reports the commands of the user and of scenes to the checker. Each is part of the history, or ends the judging of the keys that it may change, or is named as a read
 * that was not judged.
 *
 * @module
 */
import type { ClientReply } from '../../../../src/base/client/reply.ts';
import { type PlainAction, rowOf } from '../../../../src/cluster/chaos/language/command-table.ts';
import { wholeReply } from '../../../../src/contract/calls/recorded-reply.ts';
import type { ScriptCall } from '../../../../src/contract/calls/script-call.ts';
import { storeReplyOf } from '../../../../src/contract/calls/store-reply.ts';
import type { Operation } from '../../../../src/harness/check.ts';
import { modelledCall } from '../../../../src/harness/script-calls/call-model.ts';
import { nanosecondsOf } from '../logs/call-log.ts';
import { ownClientName } from '../logs/client-names.ts';
import { effectOf, type KeySet, keysReadBy, obstacleIn } from './command-effect.ts';
import type { LiveChecker, Obstacle } from './live-checker.ts';

export class TypedCalls {
  readonly #checker: LiveChecker;
  readonly #nowMs: () => number;
  /** The nodes whose connection is in a state that the model does not know, such as a transaction or another database. */
  readonly #changed = new Set<number>();
  /** What keeps the checker from following any typed command; null: nothing. */
  #obstacle: Obstacle | null;

  /** @param isModelled false if the run has writers that the checker does not see, so that it could not explain what a typed read returns */
  constructor(checker: LiveChecker, nowMs: () => number, isModelled: boolean) {
    this.#checker = checker;
    this.#nowMs = nowMs;
    this.#obstacle = isModelled ? null : 'other-writers';
  }

  /** Must be called for each new connection. It has none of the state of the previous one. */
  connected(node: number): void {
    this.#changed.delete(node);
  }

  /** Must be called before a Redis command is sent. The returned function takes its reply, or null if the connection has closed. */
  begin(node: number, words: readonly string[]): (reply: ClientReply | null) => void {
    const obstacle = this.#obstacle ?? (this.#changed.has(node) ? 'connection' : obstacleIn(words));
    const call = {
      client: ownClientName(node),
      node: null,
      args: words,
      isPlain: obstacle === null,
      callNs: nanosecondsOf(this.#nowMs()),
    };
    const unknown = operationOf({ ...call, end: null });
    if (unknown === null) {
      const { writes, changesConnection } = effectOf(words);
      if (changesConnection) this.#changed.add(node);
      const name = (words[0] ?? '').toUpperCase();
      const read = keysReadBy(words);
      if (read === null) this.#checker.stopJudging(writes, name, obstacle ?? 'command');
      else this.#checker.skipRead(read, name, obstacle ?? 'command');
      return () => undefined;
    }
    const record = this.#checker.begin(unknown);
    return reply => {
      const end =
        reply === null || reply.kind === 'error'
          ? null
          : { atNs: nanosecondsOf(this.#nowMs()), ok: true, reply: wholeReply(storeReplyOf(reply, 'utf8')) };
      record(operationOf({ ...call, end }) ?? unknown);
    };
  }

  /** Must be called before a line of the command language is executed. */
  beforeAction(action: PlainAction): void {
    // A fault of clients can drop a reply, and the next reply would then count for the wrong command.
    if (action.kind === 'clients-fault') this.#obstacle ??= 'client-fault';
    const read = keysReadIn(action);
    if (read === null) this.#checker.stopJudging(keysWrittenBy(action), action.kind);
    else this.#checker.skipRead(read, 'read of the command language');
  }
}

function operationOf(call: ScriptCall): Operation | null {
  const operation = modelledCall(call)?.operation ?? null;
  if (operation?.op !== 'incr') return operation;
  // The increments of the simulated clients have no amount either, and `blame.ts` recognizes a counter by that.
  const { value: _amount, ...increment } = operation;
  return increment;
}

function keysReadIn(action: PlainAction): readonly string[] | null {
  if (action.kind === 'via') return keysReadIn(action.action);
  if (action.kind === 'redis') return keysReadBy(action.args);
  return action.kind === 'get' ? [action.key] : null;
}

function keysWrittenBy(action: PlainAction): KeySet {
  switch (action.kind) {
    case 'via':
      return keysWrittenBy(action.action);
    case 'put':
    case 'del':
    case 'cas':
    case 'incr':
      return [action.key];
    case 'redis':
      return effectOf(action.args).writes;
    default: {
      const { group, change } = rowOf(action);
      return (group === 'KV' || group === 'session') && change !== 'nothing' ? 'all' : [];
    }
  }
}
