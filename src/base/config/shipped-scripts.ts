/**
 * The chaos scripts that are shipped with the program. They can be run by name from any folder.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shippedFile } from './load-config.ts';

const FOLDER = 'examples';
const INCIDENTS = 'incidents';
const ENDING = '.chaos';
const NAME = /^[\w-]+(?:\.chaos)?$/;

export interface ShippedScript {
  /** Name of the script, as used after `run`. */
  readonly name: string;
  /** The first sentence of the script's comment. */
  readonly about: string;
}

function shippedPath(name: string): string | undefined {
  const file = name.endsWith(ENDING) ? name : `${name}${ENDING}`;
  return ['', INCIDENTS].map(folder => join(shippedFile(FOLDER), folder, file)).find(existsSync);
}

/** Returns `path` if the file exists. Otherwise returns the shipped script with this name, if there is one. */
export const scriptFileOf = (path: string): string =>
  (!existsSync(path) && NAME.test(path) ? shippedPath(path) : undefined) ?? path;

/** Returns whether the name belongs to a shipped script and not to a file of the user. */
export const isShippedScript = (path: string): boolean => scriptFileOf(path) !== path;

/** Returns the shipped scripts, sorted by name. */
export function shippedScripts(): readonly ShippedScript[] {
  const folder = shippedFile(FOLDER);
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter(file => file.endsWith(ENDING))
    .sort()
    .map(file => ({
      name: file.slice(0, -ENDING.length),
      about: firstSentence(readFileSync(join(folder, file), 'utf8')),
    }));
}

/** Returns the first sentence of the comment at the top of a script. */
export function firstSentence(text: string): string {
  const comment =
    /^(?:#.*\r?\n)+/
      .exec(text)?.[0]
      .replace(/^#+\s*/gm, '')
      .replace(/\r?\n/g, ' ') ?? '';
  return (/^.*?[.:](?=\s|$)/.exec(comment)?.[0] ?? comment).trim().replace(/[.:]$/, '');
}
