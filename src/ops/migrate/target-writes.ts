/**
 * Writes to the target of a migration, and names the key that the target cannot store.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { mustKeepFieldDeadlines } from './field-deadlines.ts';
import { MigrationStopped } from './migration-stopped.ts';
import { type StoredRecord, shown } from './moving-key.ts';
import { type CommandWords, ConnectionClosed, type StoreEnd, ValueTooLarge } from './store-end.ts';

/** From this size on, a value is a likely cause of a closed connection. */
const LARGE_BYTES = 1024 * 1024;

/** @throws MigrationStopped at the first TTL of a key or a field that the target cannot store */
export function mustKeepDeadlines(to: StoreEnd, records: readonly StoredRecord[]): void {
  mustKeepFieldDeadlines(to, records);
  const { name, lastDeadlineMs = Infinity } = to;
  const late = records.find(({ deadlineMs }) => (deadlineMs ?? 0) > lastDeadlineMs);
  if (late === undefined) return;
  throw new MigrationStopped(
    `key ${shown(late.key)} expires after the year ${new Date(lastDeadlineMs).getUTCFullYear()}, which ${name} cannot store; remove the TTL with PERSIST, and run the same command again`,
  );
}

/**
 * A store may close the connection at a value that is too large, so the error names the keys itself.
 * @param nameOf returns the name under which the user knows a written key
 * @throws OperationFailed
 */
export async function write(
  to: StoreEnd,
  commands: readonly CommandWords[],
  nameOf = (key: string): string => key,
): Promise<void> {
  if (commands.length === 0) return;
  try {
    await to.write(commands);
  } catch (error) {
    if (!(error instanceof OperationFailed) || error instanceof MigrationStopped) throw error;
    const named = commands.map(words => words.with(1, nameOf(words[1] ?? '')));
    const range = [...new Set([named[0]?.[1], named.at(-1)?.[1]])].map(key => shown(key ?? '')).join(' to ');
    throw new OperationFailed(`${error.message} (while writing ${range}${sizeHint(to, named, error)})`);
  }
}

/** Names the largest value with its limit. Returns nothing if the size cannot be the cause, as after a timeout. */
function sizeHint(to: StoreEnd, commands: readonly CommandWords[], failure: OperationFailed): string {
  const [key, bytes] = largestValue(to, commands);
  const value = `key ${shown(key)} has a value of ${bytes} bytes`;
  const hint =
    to.wholeKeyLimit === undefined
      ? `${value}, which max_value_bytes or proto-max-bulk-len of the target must allow`
      : `${value}, and the limit for a key with its value is ${to.wholeKeyLimit}: shorten or delete that key in the source`;
  if (failure instanceof ValueTooLarge) return `; ${hint}`;
  const mayBeCause = failure instanceof ConnectionClosed && bytes >= LARGE_BYTES;
  return mayBeCause ? `; either the target has stopped, or a value is too large: ${hint}` : '';
}

function largestValue(
  { wholeKeyLimit }: StoreEnd,
  commands: readonly CommandWords[],
): readonly [key: string, bytes: number] {
  const sizes = new Map<string, number>();
  for (const [, key = '', ...words] of commands) {
    let bytes = sizes.get(key) ?? 0;
    for (const { length } of words)
      bytes = wholeKeyLimit === undefined ? Math.max(bytes, length) : bytes + length;
    sizes.set(key, bytes);
  }
  return [...sizes].reduce((one, other) => (other[1] > one[1] ? other : one), ['', 0]);
}
