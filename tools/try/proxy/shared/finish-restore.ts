/**
 * Restores keys from a file that an earlier process has left behind.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { HostPort } from '../../../../src/base/addresses/host-port.ts';
import { count } from '../../../../src/base/text/count.ts';
import { messageOf } from '../../../../src/base/text/errors.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import { CopyFile, copiesFolder, isInUse, namePrefixOf, readCopyFile } from './copy-file.ts';
import { saveSnapshot, waitForAppendSync } from './durability.ts';
import { hadValue, isLasting, type LedgerEntry } from './ledger.ts';
import { addCreatedKeys, mayBeWritten, restoreKeys } from './restore-keys.ts';
import { failedText, finishText, forceText, keptTexts, notDurableText } from './restore-texts.ts';
import type { ServerData } from './server-data.ts';
import { readServerState } from './server-state.ts';

export interface Finished {
  readonly isComplete: boolean;
  /** What to tell the user. */
  readonly lines: readonly string[];
}

/** Removes the file, or leaves in it what was not restored. @throws ControlError `refused` */
export async function finishRestore(path: string, data: ServerData, force: boolean): Promise<Finished> {
  const { header, ledger, damaged } = readCopyFile(path);
  if (isInUse(header)) {
    throw new ControlError(
      'refused',
      `process ${header.owner?.pid} still uses ${path}, and restores the keys itself`,
    );
  }
  await data.open();
  await data.loaded();
  await data.commands();
  await addCreatedKeys(data, ledger);
  // The server may have lost a key that the program never wrote. Its copy is then the only one.
  const only = new Set(ledger.entries().filter(entry => mayBeWritten(entry, ledger) || isLasting(entry)));
  const { restored, kept, failed } = await restoreKeys(data, ledger, { force, only });
  const saved = kept.map(({ entry }) => entry).filter(hadValue);
  const open = failed.map(({ entry }) => entry);
  const left = new Set([...saved, ...open]);
  // An earlier process may have restored a key, and ended before the server saved it.
  const back = [...only].filter(entry => hadValue(entry) && !left.has(entry));
  const notDurable = back.length === 0 ? null : await makeDurable(data).then(() => null, messageOf);
  const staying: readonly LedgerEntry[] = [...saved, ...(notDurable === null ? [] : back)];
  // A key that is kept once is never restored unasked, even if it has the program's value again.
  for (const entry of staying) Object.assign(entry, { isNamed: true, left: null });
  const file = new CopyFile(path, { ...header, owner: null });
  file.replace([...staying, ...open], damaged);
  file.close();
  const all = Number.POSITIVE_INFINITY;
  const problems = [
    ...keptTexts(kept, all),
    ...(saved.length === 0 ? [] : [forceText(path)]),
    ...(failed.length === 0 ? [] : [failedText(failed, path, all)]),
    ...(notDurable === null ? [] : [notDurableText(notDurable, path)]),
    ...(damaged.length === 0 ? [] : [damagedText(damaged.length, path)]),
  ];
  return {
    isComplete: problems.length === 0,
    lines: [`restored ${count(restored.length, 'key')} from ${path}`, ...problems],
  };
}

const damagedText = (lines: number, path: string): string =>
  `could not read ${count(lines, 'line')} of ${path}; the file keeps ${lines === 1 ? 'it' : 'them'}. If a crash cut off the last line, no write had followed it, and you can delete the file`;

/** Nobody knows what the server has saved since the copies were made. @throws ControlError */
async function makeDurable(data: ServerData): Promise<void> {
  const state = await readServerState(data);
  if (state.appendOnly === 'off' && state.hasSavePoints === true) await saveSnapshot(data);
  if (state.appendOnly === 'later' && !(await waitForAppendSync(data, state)))
    throw new ControlError('refused', 'the server ended before it had synced its append-only file');
}

/**
 * Finds the files that ended processes have left for this address. Restores from those whose process was cut short, if the same server
 * still runs there. Returns what to tell the user.
 */
export async function finishEarlier(
  server: HostPort,
  runId: string,
  data: ServerData,
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const path of filesOf(server)) {
    try {
      const { header } = readCopyFile(path);
      if (isInUse(header)) continue;
      if (header.owner === null || runId === '' || header.runId !== runId) {
        lines.push(`an earlier run has not restored all keys: ${finishText(path)}`);
      } else {
        const finished = await finishRestore(path, data, false);
        lines.push('an earlier run ended before it had restored its keys', ...finished.lines);
      }
    } catch (error) {
      lines.push(messageOf(error));
    }
  }
  return lines;
}

function filesOf(server: HostPort): readonly string[] {
  try {
    const folder = copiesFolder();
    const isOurs = (name: string): boolean =>
      name.startsWith(namePrefixOf(server)) && name.endsWith('.jsonl');
    return readdirSync(folder)
      .filter(isOurs)
      .map(name => join(folder, name));
  } catch {
    return [];
  }
}
