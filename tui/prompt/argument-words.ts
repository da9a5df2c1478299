/**
 * Completes the arguments that the command language cannot know: stored keys, and files of this machine.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { READ_COMMANDS, WRITE_COMMANDS } from '../../src/base/command-names.js';
import { fromHome } from '../../src/base/text/home-path.js';
import { quoteBytes, quoteText } from '../../src/cluster/chaos/language/quote.js';

const TAKES_KEY: ReadonlySet<string> = new Set([
  ...READ_COMMANDS,
  ...WRITE_COMMANDS,
  'put',
  'cas',
  'watch',
  'browse',
]);
const TAKES_FILE: ReadonlySet<string> = new Set(['run', 'upload', 'record']);

/** Returns the paths that begin with this text. A folder ends with a slash. `run` takes the rest of the line, without quotes. */
function filesStarting(typed: string, isQuoted: boolean): readonly string[] {
  const folder = typed.slice(0, typed.lastIndexOf('/') + 1);
  const name = typed.slice(folder.length);
  try {
    return readdirSync(fromHome(folder || '.'), { withFileTypes: true })
      .filter(entry => entry.name.startsWith(name) && (name !== '' || !entry.name.startsWith('.')))
      .map(entry => folder + entry.name + (entry.isDirectory() ? '/' : ''))
      .map(path => (isQuoted && /\s/.test(path) ? quoteText(path) : path))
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
  if (TAKES_FILE.has(name)) return filesStarting(typed, name !== 'run');
  if (!TAKES_KEY.has(name)) return [];
  return keys
    .map(quoteBytes)
    .filter(word => word.startsWith(typed) || word.startsWith(`"${typed}`))
    .sort();
}
