/**
 * DUMP and RESTORE: values in Redis's serialisation format.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../execution/command.ts';
import { DUMPING, RESTORING } from '../execution/costs.ts';
import { ONE_KEY } from '../execution/key-places.ts';
import { inSteps } from '../execution/steps.ts';
import { keeping, type Made, type StoredResult } from '../execution/stored-result.ts';
import { BOUNDED_LEVEL } from '../level.ts';
import { MAX_NAME_BYTES } from '../limits.ts';
import { parsePosition } from '../numbers/integer.ts';
import { LONG_BYTES, LONG_DUMP, LONG_ELEMENTS, type Pausing } from '../pausing.ts';
import { dump, dumpInSteps } from '../rdb/dump.ts';
import { isRefused, restoreInSteps } from '../rdb/restore.ts';
import { NOT_AN_INTEGER, STRING_TOO_LONG, SYNTAX_ERROR } from '../replies/error-replies.ts';
import { type ErrorReply, error, NIL, OK } from '../replies/reply.ts';
import { NO_DEADLINE } from '../store/entry.ts';
import { livingAt } from '../values/value-types.ts';

const BUSY_KEY = error('BUSYKEY Target key name already exists.');
const INVALID_TTL = error('ERR Invalid TTL value, must be >= 0');
const INVALID_IDLE_TIME = error('ERR Invalid IDLETIME value, must be >= 0');
const INVALID_FREQUENCY = error('ERR Invalid FREQ value, must be >= 0 and <= 255');
const WRONG_CHECKSUM = error('ERR DUMP payload version or checksum are wrong');

/** Level from which a dump is accepted for its content, whatever its version. */
const ANY_VERSION_LEVEL = 8;
/** Level from which fields of a hash can have a TTL. */
const FIELDS_LEVEL = 3;
/** Maximum size of a dumped value. With the format's overhead, the dump must fit into one string. */
const MAX_DUMPED_BYTES = 256 * 1024 * 1024;

interface RestoreOptions {
  replaces: boolean;
  isAbsolute: boolean;
}

function parseOptions(options: readonly string[]): RestoreOptions | ErrorReply {
  const parsed: RestoreOptions = { replaces: false, isAbsolute: false };
  /** Which of IDLETIME and FREQ was given. Only one of them is allowed. */
  let usage = '';
  for (let at = 0; at < options.length; at++) {
    const option = options[at]?.toUpperCase() ?? '';
    const text = options[at + 1];
    if (option === 'REPLACE') parsed.replaces = true;
    else if (option === 'ABSTTL') parsed.isAbsolute = true;
    else if (
      (option === 'IDLETIME' || option === 'FREQ') &&
      text !== undefined &&
      (usage || option) === option
    ) {
      const value = parsePosition(text);
      if (value === null) return NOT_AN_INTEGER;
      if (option === 'IDLETIME' && value < 0) return INVALID_IDLE_TIME;
      if (option === 'FREQ' && (value < 0 || value > 255)) return INVALID_FREQUENCY;
      usage = option;
      at++;
    } else return SYNTAX_ERROR;
  }
  return parsed;
}

/** The value is built before the command checks whether the key accepts it, because the arguments alone determine the value. */
function makeRestored(context: Context, args: readonly string[]): StoredResult | ErrorReply {
  const [target = '', , data = '', ...rest] = args;
  const options = parseOptions(rest);
  if ('kind' in options) return options;
  const { aheadMs, valueLimit } = context;
  const longestName = longestNameAt(context);
  const steps = (): Pausing<Made> => restoredValue(context, data, longestName);
  return {
    target,
    steps: steps(),
    isLong: data.length > LONG_DUMP,
    keep: (present, made) => {
      const isAsThen =
        present.aheadMs === aheadMs &&
        present.valueLimit === valueLimit &&
        longestNameAt(present) === longestName;
      return keepRestored(
        present,
        args,
        options,
        isAsThen ? made : restoredValue(present, data, longestNameAt(present)),
      );
    },
  };
}

const longestNameAt = ({ level }: Context): number =>
  level < BOUNDED_LEVEL ? Number.POSITIVE_INFINITY : MAX_NAME_BYTES;

function* restoredValue(context: Context, data: string, longestName: number): Pausing<Made> {
  const deadlineAt = context.level < FIELDS_LEVEL ? null : (at: number) => context.deadlineAtUnix(at);
  const versions = context.level < ANY_VERSION_LEVEL ? 'known' : 'any';
  return (
    (yield* restoreInSteps(data, deadlineAt, context.valueLimit, longestName, versions)) ?? WRONG_CHECKSUM
  );
}

function* keepRestored(
  context: Context,
  [key = '', ttlText = '']: readonly string[],
  options: RestoreOptions,
  steps: Pausing<Made>,
): PausingReply {
  const { store } = context;
  if (store.getForWrite(key) !== undefined && !options.replaces) return BUSY_KEY;
  const ttl = parsePosition(ttlText);
  if (ttl === null) return NOT_AN_INTEGER;
  if (ttl < 0) return INVALID_TTL;
  const value = yield* steps;
  if (isRefused(value)) return value;
  const before = store.getForWrite(key);
  const deadlineMs = ttl === 0 ? NO_DEADLINE : ttl + (options.isAbsolute ? 0 : context.nowMs);
  const isAlive = deadlineMs === NO_DEADLINE || deadlineMs > context.nowMs;
  if (!options.replaces) {
    if (isAlive) store.create(key, value, 'tail', deadlineMs);
  } else if (isAlive) store.put(key, value, deadlineMs);
  else store.delete(key, before);
  return OK;
}

export const OPCODE_DUMP = 420;
export const OPCODE_RESTORE = 421;

export const DUMP_COMMANDS: readonly Command[] = [
  {
    name: 'dump',
    opcode: OPCODE_DUMP,
    arity: 2,
    cost: DUMPING,
    access: 'read',
    family: 'generic',
    keys: ONE_KEY,
    summary: 'Returns a value in the format of Redis 7.0, or of Redis 7.4 for a hash with TTLs',
    difference:
      'Uses the format of Redis 7.0, and for a hash with TTLs that of Redis 7.4. Elements of large sets and hashes have the order in which they were added. Values over 256 MiB are rejected. Redis 8.8 and Valkey 9.1 crash at a text of exactly 16,378 or 2,097,146 bytes in the dump of a stream, or of a list that a script has dumped, as with dumps of Redis 7.0. `raftkv migrate` copies such keys.',
    ...inSteps((context, [key = '']) => {
      const value = context.store.get(key)?.value;
      if (value === undefined || livingAt(value, context.nowMs) === undefined) return NIL;
      const bytes = typeof value === 'string' ? value.length : value.byteSize;
      if (bytes > MAX_DUMPED_BYTES) return STRING_TOO_LONG;
      const isLong = bytes > LONG_BYTES || (typeof value !== 'string' && value.size > LONG_ELEMENTS);
      if (!isLong) return dump(value, context.aheadMs);
      return dumpInSteps(typeof value === 'string' ? value : value.copy(), context.aheadMs);
    }),
  },
  {
    name: 'restore',
    opcode: OPCODE_RESTORE,
    arity: -4,
    cost: RESTORING,
    keyFlags: 'OW update',
    access: 'write',
    family: 'generic',
    keys: ONE_KEY,
    summary: 'Creates a key from a DUMP of this store, of Redis or of Valkey',
    difference:
      'Accepts a dump of any version if Redis 8.8 or Valkey 9 has its encoding. IDLETIME and FREQ are ignored. The value limit also applies to compressed text. In a script, a dump of Redis 8.8 or Valkey 9.1 with a text of exactly 16,378 or 2,097,146 bytes is rejected.',
    ...keeping(makeRestored),
  },
];
