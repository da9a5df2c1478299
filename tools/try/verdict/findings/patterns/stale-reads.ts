/**
 * Finds reads that did not see the program's own earlier write, because a node in READONLY mode lagged behind.
 *
 * @module
 */

import { isSameReply, recordedOver } from '../../../../../src/contract/calls/recorded-reply.ts';
import type { Ruling } from '../../rules.ts';
import { commandText } from '../describe.ts';
import { designOf, weightOf } from '../designs/designs.ts';
import type { ProgramOperation } from '../operation.ts';
import { storeAfter } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';

/** Returns reads that may be stale, each with the last write to the same key that another node had acknowledged before. */
function readsElsewhere(record: ProgramRecord): readonly (readonly [ProgramOperation, ProgramOperation])[] {
  const modes = record.events.filter(
    each => each.kind === 'call' && /^read(only|write)$/i.test(each.args[0] ?? ''),
  );
  const lastWrites = new Map<string, ProgramOperation>();
  return record.operations.flatMap(operation => {
    const { call, keys, isWrite, isAnswered, commands } = operation;
    if (isWrite) for (const key of keys) lastWrites.set(key, operation);
    const mode = modes.findLast(each => each.connection === call.connection && each.atMs <= call.atMs);
    const mayLag = mode?.kind === 'call' && /only$/i.test(mode.args[0] ?? '');
    if (isWrite || !isAnswered || commands.length > 1 || !mayLag) return [];
    const [write] = keys.flatMap(key => lastWrites.get(key) ?? []);
    const isBefore = write?.isAnswered && (write.call.toldAtMs ?? Number.POSITIVE_INFINITY) < call.atMs;
    return isBefore && write.call.node !== call.node ? [[operation, write] as const] : [];
  });
}

export function staleReads(record: ProgramRecord): readonly Ruling[] {
  const [pairs, findings] = [readsElsewhere(record), [] as Ruling[]];
  if (pairs.length === 0) return [];
  storeAfter(record.operations, (last, store) => {
    for (const [read, write] of pairs) {
      const { call } = read;
      const reply = write === last ? store.read(read) : undefined;
      if (reply === undefined || isSameReply(call.reply, recordedOver(call.protocol, reply))) continue;
      const text =
        `${commandText(read)} at n${call.node} ${record.momentOf(call)} did not see ${commandText(write)}, ` +
        `which n${write.call.node} had acknowledged ${Math.round(call.atMs - write.call.atMs)} ms before`;
      const remedy = 'Read your own writes at the node that acknowledged them, or without READONLY';
      const { rule, ...weight } = weightOf(designOf('stale-read', { record, operation: read }), remedy);
      findings.push(record.ruling(rule, { kind: 'stale-read', text, ...weight }, [write, read]));
    }
  });
  return findings;
}
