/**
 * Executes Redis commands that a user types. There is one connection per node, which stays open while the node is up. This makes commands such as
 * `MULTI`, `SUBSCRIBE` and `CLIENT` work.
 *
 * @module
 */

import { blockingMsOf } from '../../../src/base/blocking-commands.ts';
import type { ClientReply } from '../../../src/base/client/reply.ts';
import { ReplyParser } from '../../../src/base/client/reply-parser.ts';
import { encodeRequest } from '../../../src/base/client/request.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { replyText } from '../../../src/cluster/node-worker/reply-text.ts';
import { storeReplyOf } from '../../../src/contract/calls/store-reply.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import { type CallLog, utf8Of } from './logs/call-log.ts';
import type { RedisLine } from './redis-line.ts';
import type { ConsoleRecord } from './session-script.ts';
import type { TypedCalls } from './verdict/typed-calls.ts';

type Settle = (result: CommandResult, reply: ClientReply | null) => void;

interface Waiting {
  readonly command: string;
  readonly isBlocking: boolean;
  readonly settle: Settle;
  /** What `newlyHeld` has reported for the command. */
  heldBy: HeldCall['by'] | null;
}

interface Line {
  readonly write: (bytes: Uint8Array) => void;
  readonly waiting: Waiting[];
}

/** A command that no timeout ends: its node is paused, or it waits behind a blocking command on the node's connection. */
export interface HeldCall {
  readonly node: number;
  readonly command: string;
  readonly by: 'pause' | 'blocking';
  /** The first blocking command before it; empty if there is none. */
  readonly blocker: string;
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
    const line =
      target.life === 'paused' ? null : (this.#lines.get(target.index) ?? this.#open(target.index));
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
      const settle: Settle = (result, reply) => {
        toScript(result, reply);
        judge(reply);
        record(result, reply);
        resolve(result);
      };
      const command = utf8Of(words.join(' '));
      line.waiting.push({ command, isBlocking: blockingMsOf(words) > 0, settle, heldBy: null });
      line.write(encodeRequest(words, 'latin1'));
    });
  }

  /** Returns the commands that have become held since the last call. */
  *newlyHeld(): Iterable<HeldCall> {
    for (const [node, { waiting }] of this.#lines) {
      const isPaused = this.#machine.group.nodes[node]?.life === 'paused';
      let blocker = '';
      for (const call of waiting) {
        const by = isPaused ? 'pause' : blocker === '' ? null : 'blocking';
        if (by !== null && by !== call.heldBy) yield { node, command: call.command, by, blocker };
        call.heldBy = by;
        if (call.isBlocking) blocker ||= call.command;
      }
    }
  }

  #open(node: number): Line | null {
    if (this.#machine.group.nodes[node]?.driver == null) return null;
    const socket = this.#machine.socketTo(node);
    const parser = new ReplyParser();
    const waiting: Waiting[] = [];
    const receive = (reply: ClientReply): void => {
      const text = consoleText(reply);
      if (isMessage(reply) || waiting.length === 0) this.#report(`n${node}> ${text}`);
      else
        waiting
          .shift()
          ?.settle(
            reply.kind === 'error' ? { kind: 'failed', code: 'reply', text } : { kind: 'done', text },
            reply,
          );
    };
    socket.on('data', (bytes: Buffer) => parser.read(bytes, receive));
    socket.on('close', () => {
      if (this.#lines.get(node) === line) this.#lines.delete(node);
      const text = 'the connection was closed: it may have been executed';
      for (const { settle } of waiting.splice(0)) settle({ kind: 'failed', code: 'unknown', text }, null);
    });
    const line = { write: (bytes: Uint8Array) => void socket.write(bytes), waiting };
    this.#lines.set(node, line);
    this.#typed.connected(node);
    return line;
  }
}
