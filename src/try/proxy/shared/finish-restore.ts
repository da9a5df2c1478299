/**
 * Restores keys from a file that an earlier process has left behind.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { HostPort } from '../../../base/addresses/host-port.js';
import { count } from '../../../base/text/count.js';
import { codeOf, messageOf } from '../../../base/text/errors.js';
import { ControlError } from '../../../cluster/rpc/control-error.js';
import { CopyFile, type CopyHeader, copiesFolder, namePrefixOf, readCopyFile } from './copy-file.js';
import type { LedgerEntry } from './ledger.js';
import { type RestoreResult, restoreKeys } from './restore-keys.js';
import { failedText, finishText, forceText, keptTexts } from './restore-texts.js';
import type { ServerData } from './server-data.js';

export interface Finished {
  readonly isComplete: boolean;
  /** What to tell the user. */
  readonly lines: readonly string[];
}

/** Returns the keys that were not restored and had a value. Their copies must stay on disk. */
export const worthKeeping = (kept: RestoreResult['kept']): readonly LedgerEntry[] =>
  kept.map(({ entry }) => entry).filter(({ copy }) => copy?.value != null);

/** Removes the file, or leaves in it what was not restored. @throws ControlError `refused` */
export async function finishRestore(path: string, data: ServerData, force: boolean): Promise<Finished> {
  const { header, ledger } = readCopyFile(path);
  if (isInUse(header)) {
    throw new ControlError(
      'refused',
      `process ${header.owner?.pid} still uses ${path}, and restores the keys itself`,
    );
  }
  await data.open();
  await data.loaded();
  await data.commands();
  const { restored, kept, failed } = await restoreKeys(data, ledger, { force });
  const saved = worthKeeping(kept);
  // A key that is kept once is never restored unasked, even if it has the program's value again.
  for (const entry of saved) Object.assign(entry, { isNamed: true, left: null });
  const file = new CopyFile(path, { ...header, owner: null });
  file.replace([...saved, ...failed.map(({ entry }) => entry)]);
  file.close();
  const all = Number.POSITIVE_INFINITY;
  const lines = [
    `restored ${count(restored, 'key')} from ${path}`,
    ...keptTexts(kept, all),
    ...(saved.length === 0 ? [] : [forceText(path)]),
    ...(failed.length === 0 ? [] : [failedText(failed, path, all)]),
  ];
  return { isComplete: kept.length + failed.length === 0, lines };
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

function isInUse({ owner }: CopyHeader): boolean {
  if (owner === null || owner.machine !== hostname()) return false;
  try {
    return process.kill(owner.pid, 0);
  } catch (error) {
    return codeOf(error) === 'EPERM';
  }
}
