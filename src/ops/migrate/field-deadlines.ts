/**
 * Copies the expiry times of individual hash fields between stores.
 *
 * @module
 */
import { MigrationStopped } from './migration-stopped.ts';
import { type StoredRecord, shown } from './moving-key.ts';
import type { CommandWords, StoreEnd } from './store-end.ts';

/** A command ends at this number of fields, or when their names reach this size. */
const MAX_FIELDS = 512;
const MAX_BYTES = 256 * 1024;
/** Reply of HPEXPIRETIME for a field that exists and does not expire. */
const NO_TTL = -1;

/**
 * Returns the hashes with the expiry times of their fields. A field that has expired since HGETALL is left out, and so is a hash without
 * other fields.
 */
export async function withFieldDeadlines(
  store: StoreEnd,
  records: readonly StoredRecord[],
): Promise<StoredRecord[]> {
  const questions = records.map(({ key, type, texts }) =>
    type === 'hash'
      ? fieldCommands(
          ['HPEXPIRETIME', key],
          texts.filter((_, at) => at % 2 === 0),
        )
      : [],
  );
  const answers = (await store.read(questions.flat())).values();
  return records.flatMap((record, at) => {
    if (record.type !== 'hash') return [record];
    const fieldDeadlines = new Map<string, number>();
    const gone = new Set<string>();
    for (const [, , , , ...fields] of questions[at] ?? []) {
      const deadlines = answers.next().value;
      for (const [place, field] of fields.entries()) {
        const deadline = Number(Array.isArray(deadlines) ? deadlines[place] : null);
        if (deadline > 0) fieldDeadlines.set(field, deadline);
        else if (deadline !== NO_TTL) gone.add(field);
      }
    }
    return withoutEndingFields({ ...record, fieldDeadlines }, gone) ?? [];
  });
}

/** Returns as many commands as these fields need. Each command is `start`, followed by `FIELDS count field…`. */
function fieldCommands(start: CommandWords, fields: readonly string[]): CommandWords[] {
  const commands: CommandWords[] = [];
  for (let at = 0; at < fields.length;) {
    const first = at;
    for (let bytes = 0; at < fields.length && at - first < MAX_FIELDS && bytes < MAX_BYTES; at++)
      bytes += fields[at]?.length ?? 0;
    commands.push([...start, 'FIELDS', String(at - first), ...fields.slice(first, at)]);
  }
  return commands;
}

/** @throws MigrationStopped with the first field whose expiry time the target cannot store */
export function mustKeepFieldDeadlines(to: StoreEnd, records: readonly StoredRecord[]): void {
  if (to.hasFieldDeadlines === true) return;
  for (const { key, fieldDeadlines } of records) {
    const [field] = fieldDeadlines.keys();
    if (field === undefined) continue;
    throw new MigrationStopped(
      `field ${shown(field)} of hash ${shown(key)} has a TTL, ` +
        `which ${to.name} does not support; remove the TTL with HPERSIST, and run the same command again`,
    );
  }
}

export function fieldDeadlineCommands({ key, fieldDeadlines }: StoredRecord): CommandWords[] {
  const byDeadline = new Map<number, string[]>();
  for (const [field, deadlineMs] of fieldDeadlines) {
    const fields = byDeadline.get(deadlineMs);
    if (fields === undefined) byDeadline.set(deadlineMs, [field]);
    else fields.push(field);
  }
  return [...byDeadline].flatMap(([deadlineMs, fields]) =>
    fieldCommands(['HPEXPIREAT', key, String(deadlineMs)], fields),
  );
}

/** Returns the record without the given fields, which expire soon. Undefined if no field is left. */
export function withoutEndingFields(
  record: StoredRecord | undefined,
  ending: ReadonlySet<string>,
): StoredRecord | undefined {
  if (record === undefined || ending.size === 0) return record;
  const texts = record.texts.filter((_, at, all) => !ending.has(all[at - (at % 2)] ?? ''));
  const fieldDeadlines = new Map([...record.fieldDeadlines].filter(([field]) => !ending.has(field)));
  return texts.length === 0 ? undefined : { ...record, texts, fieldDeadlines };
}

/** Returns the fields of any record that expire until `endMs`. */
export const endingFields = (
  records: readonly (StoredRecord | undefined)[],
  endMs: number,
): ReadonlySet<string> =>
  new Set(
    records.flatMap(record =>
      [...(record?.fieldDeadlines ?? [])]
        .filter(([, deadlineMs]) => deadlineMs <= endMs)
        .map(([field]) => field),
    ),
  );
