/**
 * Finds locks whose holders continued after the lock had expired.
 *
 * A lock is a key that was set with NX and an expiry time. The time at which a client releases the lock shows how long
 * this client believed that it held the lock.
 *
 * @module
 */

import { plainCount } from '../../../../../src/base/text/count.ts';
import { isInteger } from '../../../../../src/contract/calls/recorded-reply.ts';
import { wordText } from '../../../../../src/contract/calls/word-text.ts';
import { hasTrait, mayCompare } from '../../../../../src/store/kv/execution/usage.ts';
import type { Ruling } from '../../rules.ts';
import { designOf, weightOf } from '../designs/designs.ts';
import { isExecuted, onlyCommand, type ProgramOperation, shareKey, storedBy } from '../operation.ts';
import type { ProgramRecord } from '../record.ts';

interface Hold {
  readonly operation: ProgramOperation;
  readonly key: string;
  readonly token: string;
  readonly limitMs: number;
}

/** Returns null if the operation does not request a lock or did not get it. */
function holdOf(operation: ProgramOperation): Hold | null {
  const [only, stored] = [onlyCommand(operation), storedBy(operation)];
  if (only === undefined || stored?.condition !== 'if-missing' || operation.call.reply?.type !== 'status')
    return null;
  const limitMs = only.command.ttlMs?.(only.args) ?? null;
  return limitMs === null ? null : { operation, key: only.args[0] ?? '', token: stored.value ?? '', limitMs };
}

const repliedAtMs = ({ call }: ProgramOperation): number => call.toldAtMs ?? call.atMs;

export function lockOvertime(record: ProgramRecord): readonly Ruling[] {
  const holds = record.operations.flatMap(operation => holdOf(operation) ?? []);
  return holds.flatMap((hold, at) => {
    const { call } = hold.operation;
    const later = holds.slice(at + 1).filter(({ key }) => key === hold.key);
    const [[next], release] = [later, releaseOf(record, hold)];
    if (next === undefined || release === undefined) return [];
    const [endedAtMs, takenAtMs] = [call.atMs + hold.limitMs, repliedAtMs(next.operation)];
    if (takenAtMs < endedAtMs || release.call.atMs <= takenAtMs) return [];
    const own = record.operations
      .slice(record.placeOf(hold.operation), record.placeOf(release) + 1)
      .filter(each => each.call.connection === call.connection);
    // If both clients share a connection, their writes cannot be told apart.
    const isShared = next.operation.call.connection === call.connection;
    const late = own.filter(each => !isShared && each.call.atMs > takenAtMs && isUnguarded(each, hold));
    // A plain DEL has found a lock, although the client's own lock had expired.
    const isOthers =
      isInteger(release.call.reply, 1) &&
      release.commands.every(({ command }) => !mayCompare(command)) &&
      !later.some(({ operation }) => own.includes(operation));
    const did = [
      ...(late.length === 0 ? [] : [`made ${plainCount(late.length, 'write')}`]),
      ...(isOthers ? ['deleted the lock of the other client'] : []),
    ];
    const who = next.token === hold.token ? 'another client' : wordText(next.token);
    const struck = own.find(each => each.call.fault !== null);
    const text =
      `The lock ${wordText(hold.key)}, taken ${record.momentOf(call)} for ${hold.limitMs} ms, was released ${Math.round(release.call.atMs - endedAtMs)} ms after it had expired` +
      `${struck ? record.faultOf(struck.call) : ''}: its holder ${did.length === 0 ? 'may have ' : ''}continued while ${who} held the lock${did.length === 0 ? '' : `, and ${did.join(' and ')}`}`;
    const remedy =
      'Extend the lock during long work, or give each holder an increasing number and reject writes with an older number';
    const lateWrites = isOthers ? [...late, release] : late;
    const { rule, ...weight } =
      lateWrites.length === 0
        ? ({ rule: 'harmless', remedy } as const)
        : weightOf(designOf('lock-overtime', { record, operation: hold.operation, lateWrites }), remedy);
    const about = { kind: 'lock-overtime', text, ...weight } as const;
    return [record.ruling(rule, about, [hold.operation, next.operation, release])];
  });
}

/** Finds the release of a lock: by the same client, or by a call that receives the token. */
const releaseOf = (record: ProgramRecord, { operation, key, token }: Hold): ProgramOperation | undefined =>
  record.nextAfter(operation, ({ call, commands }) =>
    commands.some(({ command, args }) => {
      if (!args.includes(key)) return false;
      if (mayCompare(command)) return args.includes(token);
      return hasTrait(command, 'deletes-key') && call.connection === operation.call.connection;
    }),
  );

/** True for a write to other keys. A script that receives the token can check whether the lock is still valid. */
const isUnguarded = (write: ProgramOperation, { operation, token }: Hold): boolean =>
  isExecuted(write) &&
  !shareKey(write, operation) &&
  !write.commands.every(({ command, args }) => command.family === 'scripting' && args.includes(token));
