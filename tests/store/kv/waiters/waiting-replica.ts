/**
 * A replica to which tests send the records of blocked clients at several nodes.
 *
 * @module
 */
import type { AppliedBatch } from '../../../../src/store/kv/applied-batch.ts';
import { stampTime } from '../../../../src/store/kv/batch/batch.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { WAIT_OPCODES } from '../../../../src/store/kv/commands/log-commands.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { appendWords, Replica } from '../replica.ts';

/** The raft id of `Replica.run` is 1. */
export const NODE = 2;
export const OTHER_NODE = 3;
/** Number of waits up to which the replica checks its invariants after each entry. */
const CHECKED_WAITS = 100;

export class WaitingReplica extends Replica {
  /** Epoch of each node. */
  readonly epochs = new Map<number, number>();
  #sequence = 0;

  override apply(data: Uint8Array, between?: () => void): AppliedBatch {
    const applied = super.apply(data, between);
    if (this.machine.waiterCount <= CHECKED_WAITS) this.machine.verify();
    return applied;
  }

  /** Runs a line such as `RPUSH q a`. */
  do(line: string): Reply {
    return this.run(...line.split(' '));
  }

  list(key: string): string {
    return String(this.read('LRANGE', key, '0', '-1'));
  }

  wait(id: number, line: string, { node = NODE, mayTake = false, timeoutMs = 0 } = {}): Reply {
    const [name = '', ...args] = line.split(' ');
    const words = [mayTake ? '1' : '0', String(timeoutMs), String(commandNamed(name)?.opcode), ...args];
    return this.record(node, WAIT_OPCODES.wait, ['0', '', String(id), ...words]);
  }

  send(verb: 'claim' | 'accept' | 'timeout' | 'leave', id: number, node = NODE): Reply {
    return this.record(node, WAIT_OPCODES[verb], ['0', '', String(id)]);
  }

  /** Runs a line, and `log.accept` in the same batch. Returns the reply of the latter. */
  doAndAccept(line: string, id: number, node = NODE): Reply {
    appendWords(this.builder, line.split(' '));
    return this.send('accept', id, node);
  }

  release(ids: readonly number[], floor = 0, node = NODE): void {
    this.record(node, WAIT_OPCODES.release, [String(floor), ids.join(' ')]);
  }

  record(node: number, opcode: number, args: readonly string[]): Reply {
    return this.delayed(node, opcode, args)();
  }

  /** Gives a record its place among the batches of its node. Returns a function that lets the record enter the log. */
  delayed(node: number, opcode: number, args: readonly string[]): () => Reply {
    this.builder.database = this.database;
    this.builder.append(opcode, args);
    const data = this.builder.finish(node, this.epochs.get(node) ?? 1, ++this.#sequence);
    return () => {
      stampTime(data, this.nowMs);
      return this.apply(data).replies.at(-1) ?? null;
    };
  }
}
