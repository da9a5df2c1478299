/**
 * The writes of a session whose outcome was unknown. Its script checks what has become of them, so each needs a client with a name.
 *
 * @module
 */
import type { WriteFate } from '../../common/actions/write-fate.ts';
import { withoutTry } from '../language/command-table.ts';
import { keyList } from '../language/quote.ts';
import type { DraftLine, OpenWrite } from '../language/session-recording.ts';
import type { RanCommand } from './ran-commands.ts';

/** Of more writes, the script checks the first ones. */
const MAX_WRITES = 100;

function clientOf({ action }: RanCommand): string | null {
  const plain = withoutTry(action);
  return 'client' in plain ? plain.client : null;
}

const openIn = (commands: readonly RanCommand[]): readonly RanCommand[] =>
  commands.filter(({ call }) => call?.fate !== undefined).slice(0, MAX_WRITES);

/** Returns a name for each open write that was typed without `as`. */
export function namesOfOpenWrites(commands: readonly RanCommand[]): ReadonlyMap<RanCommand, string> {
  const taken = new Set(commands.map(clientOf));
  const names = new Map<RanCommand, string>();
  let number = 0;
  for (const ran of openIn(commands).filter(one => clientOf(one) === null)) {
    do number++;
    while (taken.has(`writer-${number}`));
    names.set(ran, `writer-${number}`);
  }
  return names;
}

export function openWritesOf(commands: readonly RanCommand[]): readonly OpenWrite[] {
  const names = namesOfOpenWrites(commands);
  const writes = commands.filter(
    ({ call }) => call !== null && (call.fate !== undefined || call.written.length > 0),
  );
  const lastWrites = new Map(writes.map(ran => [clientOf(ran), ran]));
  const checked = new Set(openIn(commands));
  return writes.flatMap(ran => {
    const { fate, written: keys = [] } = ran.call ?? {};
    const own = checked.has(ran) && lastWrites.get(clientOf(ran)) === ran ? clientOf(ran) : null;
    return fate === undefined ? [] : { client: names.get(ran) ?? own, keys, fate };
  });
}

/** @param latest returns what the cluster now knows about a write */
export async function fateLines(
  writes: readonly OpenWrite[],
  latest: (fate: WriteFate) => Promise<WriteFate | undefined>,
): Promise<readonly DraftLine[]> {
  const lines: DraftLine[] = [];
  const unchecked: OpenWrite[] = [];
  for (const write of writes) {
    const kind = write.client === null ? undefined : (await latest(write.fate))?.outcome.kind;
    if (kind === undefined || kind === 'unknown') unchecked.push(write);
    else lines.push({ text: `expect fate of ${write.client} is ${kind} within 10s`, role: 'reply' });
  }
  if (unchecked.length === 0) return lines;
  const keys = keyList([...new Set(unchecked.flatMap(write => write.keys))]);
  return [
    ...lines,
    {
      text: `No line checks the fate of a write with an unknown outcome${keys === '' ? '' : `: ${keys}`}`,
      role: 'comment',
    },
  ];
}
