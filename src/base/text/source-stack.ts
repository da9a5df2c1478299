/**
 * Translates a stack trace from the built files in `dist/` to the source files. Only a call reads source maps, so they
 * cost nothing until a bug is reported.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { findPackageJSON, SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** `at NAME (FILE:LINE:COLUMN)` or `at FILE:LINE:COLUMN`. `util.inspect` may append a brace or a comma. */
const FRAME =
  /^([ \t]+at (?:async )?)(?:([^(\n]+) \((?=.*\d\)(?: \{|,)?$))?(.+\.(?:c?js|tsx?)):(\d+):(\d+)(?=\)?(?: \{|,)?$)/gm;
const BUILT_FILE = /^(.*[\\/])dist[\\/]/;
const SOURCE_FILE = /^file:.*\.tsx?$/;
const IDENTIFIER = /[\w$]+/g;

interface FileMap {
  /** The folder of the installation. */
  readonly root: string;
  readonly folder: string;
  readonly places: SourceMap;
  /** The source's name for each function and class that the build has renamed. */
  readonly names: ReadonlyMap<string, string>;
}

/** A bug may repeat with every request, and parsing the map of a bundle is slow. */
const maps = new Map<string, FileMap>();

/**
 * Returns the stack with frames such as `at startTransfer (src/store/raft/transfer.ts:42:7)`. In a bundle, the column is
 * where the code of the line begins. Frames of other programs and frames without a readable map stay as they are.
 */
export function sourceStack(stack: string): string {
  return stack.replace(
    FRAME,
    (frame, at: string, name: string | undefined, file: string, line: string, column: string) => {
      if (SOURCE_FILE.test(file)) return frame.replace(file, () => inOwnPackage(file));
      const map = mapOf(file);
      const place = map === null ? null : placeIn(map, Number(line), Number(column));
      if (map === null || place === null) return frame;
      if (name === undefined) return `${at}${place}`;
      return `${at}${name.replace(IDENTIFIER, word => map.names.get(word) ?? word)} (${place}`;
    },
  );
}

/** Shortens the URL of a source file of this program to its path in the clone. */
function inOwnPackage(url: string): string {
  try {
    const root = dirname(findPackageJSON(url) ?? '');
    return isOwn(root) ? relative(root, fileURLToPath(url)).replaceAll(sep, '/') : url;
  } catch {
    // An error here would replace the bug that the caller reports.
    return url;
  }
}

const isOwn = (root: string): boolean =>
  readJson<{ name?: string }>(join(root, 'package.json')).name === 'raftkv-tui';

function placeIn({ root, folder, places }: FileMap, line: number, column: number): string | null {
  const entry = places.findEntry(line - 1, column - 1);
  if (!('originalSource' in entry) || entry.originalSource === undefined) return null;
  const source = relative(root, resolve(folder, entry.originalSource)).replaceAll(sep, '/');
  return `${source}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

function mapOf(file: string): FileMap | null {
  try {
    const map = maps.get(file) ?? readMap(file.startsWith('file:') ? fileURLToPath(file) : file);
    if (map !== null) maps.set(file, map);
    return map;
  } catch {
    // The map is missing or damaged. An error here would replace the bug that the caller reports.
    return null;
  }
}

/** Returns null for a file of another package, whose `src/` a reader would mistake for ours. */
function readMap(path: string): FileMap | null {
  const root = BUILT_FILE.exec(path)?.[1];
  if (root === undefined || !isOwn(root)) return null;
  const payload = readJson<SourceMapPayload & { x_renamed?: Record<string, string> }>(`${path}.map`);
  const names = new Map(Object.entries(payload.x_renamed ?? {}));
  return { root, folder: dirname(path), places: new SourceMap(payload), names };
}

const readJson = <Value>(path: string): Value => JSON.parse(readFileSync(path, 'utf8')) as Value;
