/**
 * Completes the arguments that the command language cannot know: stored keys, and files of this machine.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { sep } from 'node:path';
import { READ_COMMANDS, WRITE_COMMANDS } from '../../src/base/command-names.ts';
import { fromHome } from '../../src/base/text/home-path.ts';
import { quoteBytes, quoteText } from '../../src/cluster/chaos/language/quote.ts';

const TAKES_KEY: ReadonlySet<string> = new Set([
  ...READ_COMMANDS,
  ...WRITE_COMMANDS,
  'put',
  'cas',
  'watch',
  'browse',
]);
const TAKES_FILE: ReadonlySet<string> = new Set(['upload', 'record']);

/** Returns the paths that begin with this text. A folder ends with the separator that the user has typed, or with a slash. */
function filesStarting(typed: string): readonly string[] {
  const folder = typed.slice(0, Math.max(typed.lastIndexOf('/'), typed.lastIndexOf(sep)) + 1);
  const separator = folder.at(-1) ?? '/';
  const name = typed.slice(folder.length);
  try {
    return readdirSync(fromHome(folder || '.'), { withFileTypes: true })
      .filter(entry => entry.name.startsWith(name) && (name !== '' || !entry.name.startsWith('.')))
      .map(entry => folder + entry.name + (entry.isDirectory() ? separator : ''))
      .sort();
  } catch {
    // The folder does not exist, or cannot be read.
    return [];
  }
}

/** @param before the line up to the word that is being completed, which begins with `typed` */
export function argumentWords(before: string, typed: string, keys: readonly string[]): readonly string[] {
  const name =
    /^[\s:]*(?:try\s+)?(?:n\d+>\s*|via\s+\S+\s+)?(?:redis\s+)?(\S+)\s/.exec(before)?.[1]?.toLowerCase() ?? '';
  if (name === 'run') {
    // `run` takes the rest of the line without quotes, so earlier words belong to the path.
    const earlier = before.replace(/^.*?run\s+/i, '');
    return filesStarting(earlier + typed).map(path => path.slice(earlier.length));
  }
  if (TAKES_FILE.has(name))
    return filesStarting(typed).map(path => (/\s/.test(path) ? quoteText(path) : path));
  if (!TAKES_KEY.has(name)) return [];
  return keys
    .map(quoteBytes)
    .filter(word => word.startsWith(typed) || word.startsWith(`"${typed}`))
    .sort();
}
