/**
 * FUNCTION DUMP and FUNCTION RESTORE: all libraries as one string. The format is that of Redis 7.0, so libraries can be copied in both directions.
 *
 * ```
 * for each library: u8 kind, text; then u16 version of the format, CRC-64 of everything before
 * ```
 *
 * @module
 */

import { littleEndian } from '../../bytes/listpack.ts';
import type { Context } from '../../execution/command.ts';
import { Crc64 } from '../../rdb/crc64.ts';
import { RdbReader } from '../../rdb/rdb-reader.ts';
import { rdbText } from '../../rdb/rdb-text.ts';
import { isDump, withoutFoot } from '../../rdb/restore.ts';
import { LIBRARY, RDB_VERSION } from '../../rdb/value-kinds.ts';
import { error, OK, type Reply } from '../../replies/reply.ts';
import { type LoadedLibrary, LoadedScripts } from '../../scripts/loaded-scripts.ts';
import { addLibrary } from './function-libraries.ts';

const BAD_PAYLOAD = error('ERR DUMP payload version or checksum are wrong');
const NO_FUNCTION = error('ERR given type is not a function');
const NOT_LOADED = error('ERR Failed loading library payload');
const BAD_POLICY = error('ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.');

export function dumpLibraries({ scripts }: Context): string {
  const libraries = scripts.libraries().map(({ text }) => String.fromCharCode(LIBRARY.text) + rdbText(text));
  const body = libraries.join('') + littleEndian(RDB_VERSION, 2);
  const crc = new Crc64();
  crc.add(Buffer.from(body, 'latin1'));
  return body + crc.sum().toString('latin1');
}

/** Restores all libraries of a dump, or none if one of them is invalid. */
export function restoreLibraries(context: Context, payload: string, policyWord: string): Reply {
  const policy = policyWord.toLowerCase();
  if (policy !== 'append' && policy !== 'replace' && policy !== 'flush') return BAD_POLICY;
  if (!isDump(payload, 'known')) return BAD_PAYLOAD;
  const restored = new LoadedScripts();
  const reader = new RdbReader(withoutFoot(payload), context.valueLimit);
  while (!reader.isAtEnd) {
    const text = readLibrary(reader);
    if (typeof text !== 'string') return text;
    const added = addLibrary(context, text, false, restored);
    if ('kind' in added) return added;
  }
  const { scripts } = context;
  if (policy === 'flush') scripts.clearLibraries();
  const libraries = restored.libraries();
  const problem = whyNotJoined(scripts, libraries, policy === 'replace');
  if (problem !== null) return error(`ERR ${problem}`);
  for (const library of libraries) scripts.deleteLibrary(library.name);
  for (const library of libraries) scripts.setLibrary(library);
  return OK;
}

function readLibrary(reader: RdbReader): string | Reply {
  try {
    const kind = reader.byte();
    if (kind === LIBRARY.text) return reader.text();
    if (kind !== LIBRARY.named) return NO_FUNCTION;
    const name = reader.text();
    const engine = reader.text();
    if (reader.length() !== 0) reader.text();
    return `#!${engine} name=${name}\n${reader.text()}`;
  } catch (cause) {
    if (cause instanceof RangeError) return NOT_LOADED;
    throw cause;
  }
}

function whyNotJoined(
  scripts: LoadedScripts,
  libraries: readonly LoadedLibrary[],
  mayReplace: boolean,
): string | null {
  const names = new Set(libraries.map(({ name }) => name));
  for (const name of names) {
    if (!mayReplace && scripts.library(name) !== undefined) return `Library ${name} already exists`;
  }
  for (const added of libraries.flatMap(({ functions }) => functions)) {
    const owner = scripts.ownerOf(added);
    if (owner !== undefined && !names.has(owner.name)) return `Function ${added} already exists`;
  }
  return null;
}
