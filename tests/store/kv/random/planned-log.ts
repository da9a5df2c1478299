/**
 * Log entries as plain data, and their encoding at any format level.
 *
 * @module
 */
import { stampTime } from '../../../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.ts';
import { encodePart, PARTS_LEVEL } from '../../../../src/store/kv/batch/batch-parts.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { LOG_COMMANDS } from '../../../../src/store/kv/commands/log-commands.ts';
import type { Command } from '../../../../src/store/kv/execution/command.ts';
import { FIRST_LEVEL, levelOfOpcode, ORDERED_LEVEL } from '../../../../src/store/kv/level.ts';
import type { DataLimit, Limits } from '../../../../src/store/kv/limits.ts';
import { isArrayReply, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { START_MS, type Words } from '../replica.ts';

export interface PlannedRecord {
  /** One command, unless the record is a transaction. */
  readonly commands: readonly Words[];
  /** The watched keys of a transaction. Each has the version that `raft.version` or `log.watch` has last returned. */
  readonly watched?: readonly string[];
  readonly once?: readonly [session: number, sequence: number];
}

export interface PlannedEntry {
  /** Log time since the previous entry. */
  readonly afterMs: number;
  readonly term: number;
  readonly origin: number;
  readonly epoch: number;
  readonly database: number;
  readonly dataLimit: DataLimit;
  /** `repeated` has the sequence number of the origin's previous batch, and `early` follows a batch that has not arrived. */
  readonly delivery?: 'in-parts' | 'repeated' | 'early';
  readonly records: readonly PlannedRecord[];
}

const LIMITS: Limits = {
  keyBytes: 64 * 1024,
  valueBytes: 4 * 2 ** 20,
  script: { steps: 50_000, bytes: 2 ** 20 },
};
const VERSION_COMMANDS = ['raft.version', 'log.watch'];

const rowOf = (name = ''): Command | undefined =>
  commandNamed(name) ?? LOG_COMMANDS.find(command => command.name === name);

/** Encodes the entries of one log in their order. It leaves out what the format level does not have. */
export class PlannedLog {
  level: number;
  readonly #builder = new BatchBuilder(LIMITS);
  readonly #sequences = new Map<number, number>();
  readonly #versions = new Map<string, number>();
  #nowMs = START_MS;

  constructor(level: number) {
    this.level = level;
  }

  /** Calls `apply` with the data of each log entry. Returns the replies of the batch. */
  play(entry: PlannedEntry, apply: (data: Uint8Array) => readonly Reply[]): readonly Reply[] {
    const records = entry.records.filter(({ commands }) => commands.every(this.#isKnown));
    const batch = this.#encode(entry, records);
    const half = Math.ceil(batch.length / 2);
    const isSplit = entry.delivery === 'in-parts' && this.level >= PARTS_LEVEL;
    this.#nowMs += entry.afterMs;
    let replies: readonly Reply[] = [];
    for (const data of isSplit ? [0, half].map(start => encodePart(batch, start, half)) : [batch]) {
      stampTime(data, this.#nowMs);
      replies = apply(data);
    }
    for (const [at, record] of records.entries()) this.#noteVersions(record, replies[at] ?? null);
    return replies;
  }

  readonly #isKnown = ([name]: Words): boolean => {
    const row = rowOf(name);
    return row !== undefined && levelOfOpcode(row.opcode) <= this.level;
  };

  #encode(entry: PlannedEntry, records: readonly PlannedRecord[]): Uint8Array {
    const builder = this.#builder;
    const { origin, epoch, delivery } = entry;
    const sequence = (this.#sequences.get(origin) ?? 0) + (delivery === 'repeated' ? 0 : 1);
    this.#sequences.set(origin, sequence);
    builder.database = this.level === FIRST_LEVEL ? 0 : entry.database;
    builder.dataLimit = entry.dataLimit;
    if (delivery === 'early' && this.level >= ORDERED_LEVEL) builder.follow(sequence + 1);
    for (const { commands, watched, once } of records) {
      if (once !== undefined) builder.once(...once);
      if (watched !== undefined)
        builder.openGroup(watched.map(key => ({ key, version: this.#versions.get(key) ?? 0 })));
      for (const [name, ...args] of commands) builder.append(rowOf(name)?.opcode ?? 0, args);
      if (watched !== undefined) builder.closeGroup();
    }
    return builder.finish(origin, epoch, sequence, this.level);
  }

  #noteVersions({ commands, watched }: PlannedRecord, reply: Reply): void {
    const [name = '', ...keys] = commands[0] ?? [];
    if (watched !== undefined || !VERSION_COMMANDS.includes(name) || !isArrayReply(reply)) return;
    for (const [at, key] of keys.entries()) this.#versions.set(key, Number(reply[at]));
  }
}
