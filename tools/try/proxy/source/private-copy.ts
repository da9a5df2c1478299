/**
 * Writes the data of `--from` to a private store, before each run.
 *
 * @module
 */
import type { ClientArgument } from '../../../../src/base/client/index.ts';
import { count } from '../../../../src/base/text/count.ts';
import { printableLine } from '../../../../src/base/text/printable.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import { dump } from '../../../../src/store/kv/rdb/dump.ts';
import { isDump, restore } from '../../../../src/store/kv/rdb/restore.ts';
import { type ErrorReply, isErrorReply } from '../../../../src/store/kv/replies/reply.ts';
import type { Value } from '../../../../src/store/kv/values/value-types.ts';
import type { TargetServer } from '../open-server.ts';
import { placeText } from '../shared/restore-texts.ts';
import { ServerData } from '../shared/server-data.ts';
import type { SourceData, SourceKey } from './source-data.ts';

const CORE_TYPES = /^(?:string|list|set|zset|hash|stream)$/;
/** Size of one pipeline. */
const STEP_KEYS = 1000;
const STEP_BYTES = 2 ** 20;

export class PrivateCopy {
  readonly #libraries: readonly string[];
  readonly #report: (text: string) => void;
  /** Without the keys that the store cannot hold, once that is known. */
  #keys: readonly SourceKey[];

  /** @param report is called once for each type that the store lacks */
  constructor({ keys, libraries }: SourceData, report: (text: string) => void) {
    this.#keys = keys;
    this.#libraries = libraries;
    this.#report = report;
  }

  /** Replaces all data of the store, which must be a private one. @throws ControlError `refused` if the store rejects a key of a type that Redis itself has */
  async writeTo(store: TargetServer): Promise<void> {
    using data = new ServerData(store);
    await data.open();
    await Promise.all([
      data.call('FLUSHALL'),
      data.call('SCRIPT', 'FLUSH'),
      data.optional('FUNCTION', 'FLUSH'),
    ]);
    const results: (SourceKey | null)[] = [];
    for (const step of stepsOf(this.#keys)) {
      const database = step[0]?.database ?? 0;
      if (!(await data.has(database))) {
        throw new ControlError(
          'refused',
          `the source has keys in database ${database}, which the private store lacks; copy another one with --database, or use --spawn 'redis-server --databases ${database + 1}'`,
        );
      }
      const written = step.map(async key => {
        const error = await write(data, key);
        return error === null ? key : writeOtherwise(data, key, error);
      });
      results.push(...(await Promise.all(written)));
    }
    this.#reportLacking(this.#keys.filter((_, at) => results[at] === null));
    this.#keys = results.filter(key => key !== null);
    for (const code of this.#libraries) await data.call('FUNCTION', 'LOAD', 'REPLACE', code);
  }

  #reportLacking(keys: readonly SourceKey[]): void {
    for (const type of new Set(keys.map(key => key.type))) {
      const ofType = keys.filter(key => key.type === type);
      const example = ofType.slice(0, 1).map(placeText).join();
      this.#report(
        `warning: the private store lacks the type ${printableLine(type)}, so the copy lacks ${count(ofType.length, 'key')}, such as ${example}; --spawn can start a server with that module`,
      );
    }
  }
}

const isRefusal = (value: Value | ErrorReply): value is ErrorReply => isErrorReply(value as ErrorReply);

/** Each step has keys of one database. */
function* stepsOf(keys: readonly SourceKey[]): Generator<readonly SourceKey[]> {
  let step: SourceKey[] = [];
  let bytes = 0;
  for (const key of keys) {
    const isFull = step.length === STEP_KEYS || bytes > STEP_BYTES;
    if (step[0] !== undefined && (isFull || step[0].database !== key.database)) {
      yield step;
      [step, bytes] = [[], 0];
    }
    step.push(key);
    bytes +=
      typeof key.value === 'string'
        ? key.value.length
        : key.value.flat().reduce((sum, word) => sum + word.length, 0);
  }
  if (step.length > 0) yield step;
}

/** Returns the store's first error, or null. */
async function write(data: ServerData, { key, ttlMs, value }: SourceKey): Promise<string | null> {
  const commands: readonly (readonly ClientArgument[])[] =
    typeof value === 'string'
      ? [['RESTORE', key, ttlMs, value, 'REPLACE']]
      : [...value, ...(ttlMs === 0 ? [] : [['PEXPIRE', key, ttlMs]])];
  const outcomes = await Promise.all(commands.map(words => data.execute(...words)));
  return outcomes.find(outcome => outcome.kind !== 'ok')?.error.message ?? null;
}

/** Returns the key in a form that the store takes, or null if the store lacks its module. @throws ControlError `refused` */
async function writeOtherwise(data: ServerData, key: SourceKey, error: string): Promise<SourceKey | null> {
  if (!CORE_TYPES.test(key.type) && data.isOpen) return null;
  // An older Redis rejects every dump of a newer one. This project's store reads all formats, and writes that of Redis 7.0.
  const value = typeof key.value === 'string' && isDump(key.value) ? restore(key.value, ms => ms) : null;
  if (value !== null && !isRefusal(value) && /payload version/.test(error)) {
    const older = { ...key, value: dump(value) };
    if ((await write(data, older)) === null) return older;
  }
  throw new ControlError(
    'refused',
    `the private store rejects the ${printableLine(key.type)} ${placeText(key)}: ${printableLine(error)}; it may need a newer Redis, as TTLs of hash fields do. --spawn a server of the source's version, or select other keys with --match`,
  );
}
