/**
 * Executes Redis commands that a user types. There is one connection per node, which stays open while the node is up. This makes commands such as
 * `MULTI`, `SUBSCRIBE` and `CLIENT` work.
 *
 * @module
 */

import type { ClientReply } from '../../../src/base/client/reply.ts';
import { ReplyParser } from '../../../src/base/client/reply-parser.ts';
import { encodeRequest } from '../../../src/base/client/request.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { replyText } from '../../../src/cluster/node-worker/reply-text.ts';
import { storeReplyOf } from '../../../src/contract/calls/store-reply.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import type { CallLog } from './logs/call-log.ts';
import type { RedisLine } from './redis-line.ts';
import type { ConsoleRecord } from './session-script.ts';
import type { TypedCalls } from './verdict/typed-calls.ts';

type Settle = (result: CommandResult, reply: ClientReply | null) => void;

interface Line {
  readonly write: (bytes: Uint8Array) => void;
  readonly waiting: Settle[];
}

/** Kinds of messages that the server sends to subscribers without a request. */
const PUSHES: ReadonlySet<string> = new Set(['message', 'pmessage']);

const isMessage = (reply: ClientReply): boolean => {
  const [first] = reply.kind === 'array' ? reply.items : [];
  return first?.kind === 'bulk' && PUSHES.has(first.text);
};

/** Long multi-line replies, such as that of INFO, are shown unquoted. */
const consoleText = (reply: ClientReply): string =>
  reply.kind === 'bulk' && reply.text.includes('\r\n')
    ? reply.text.trimEnd()
    : replyText(storeReplyOf(reply, 'utf8'));

export class RedisConsole {
  readonly #machine: Machine;
  readonly #report: (text: string) => void;
  readonly #calls: CallLog;
  readonly #typed: TypedCalls;
  readonly #script: ConsoleRecord;
  readonly #lines = new Map<number, Line>();

  /** @param report called with messages that the server sends without a request */
  constructor(
    machine: Machine,
    calls: CallLog,
    typed: TypedCalls,
    script: ConsoleRecord,
    report: (text: string) => void,
  ) {
    this.#typed = typed;
    this.#script = script;
    this.#calls = calls;
    this.#machine = machine;
    this.#report = report;
  }

  run({ node, words }: RedisLine): Promise<CommandResult> {
    const { group } = this.#machine;
    const target =
      node === null
        ? (group.leader() ?? group.nodes.find(({ driver }) => driver !== null))
        : group.nodes[node];
    if (node === null && target === undefined)
      return Promise.resolve({ kind: 'failed', code: 'node-down', text: 'no node is running' });
    if (target === undefined || target.life === 'idle')
      return Promise.resolve({ kind: 'failed', code: 'bad-node', text: `there is no node ${node}` });
    const line = this.#lines.get(target.index) ?? this.#open(target.index);
    if (line === null)
      return Promise.resolve({
        kind: 'failed',
        code: 'node-down',
        text: `node ${target.index} is ${target.life === 'paused' ? 'paused' : 'down'}`,
      });
    return new Promise(resolve => {
      const record = this.#calls.begin(target.index, words);
      const judge = this.#typed.begin(target.index, words);
      const toScript = this.#script.begin(target.index, words, node === null);
      line.waiting.push((result, reply) => {
        toScript(result, reply);
        judge(reply);
        record(result, reply);
        resolve(result);
      });
      line.write(encodeRequest(words, 'latin1'));
    });
  }

  #open(node: number): Line | null {
    if (this.#machine.group.nodes[node]?.driver == null) return null;
    const socket = this.#machine.socketTo(node);
    const parser = new ReplyParser();
    const waiting: Settle[] = [];
    const receive = (reply: ClientReply): void => {
      const text = consoleText(reply);
      if (isMessage(reply) || waiting.length === 0) this.#report(`n${node}> ${text}`);
      else
        waiting.shift()?.(
          reply.kind === 'error' ? { kind: 'failed', code: 'reply', text } : { kind: 'done', text },
          reply,
        );
    };
    socket.on('data', (bytes: Buffer) => parser.read(bytes, receive));
    socket.on('close', () => {
      if (this.#lines.get(node) === line) this.#lines.delete(node);
      const text = 'the connection was closed: it may have been executed';
      for (const settle of waiting.splice(0)) settle({ kind: 'failed', code: 'unknown', text }, null);
    });
    const line = { write: (bytes: Uint8Array) => void socket.write(bytes), waiting };
    this.#lines.set(node, line);
    this.#typed.connected(node);
    return line;
  }
}
