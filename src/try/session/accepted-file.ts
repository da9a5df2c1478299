/**
 * The file of accepted findings, which users commit. Each line has the form of `--accept`, and may end with the source file of the call.
 * No entry has a line number, so the file survives moved lines.
 *
 * @module
 */

import { existsSync } from 'node:fs';
import { UnusableFile } from '../../base/console/cli-error.js';
import { found } from '../../base/text/found.js';
import { writeOutputFile } from '../../base/text/output-file.js';
import { readText } from '../../base/text/read-text.js';
import { type Acceptance, acceptanceOf, acceptanceText } from '../verdict/acceptance.js';

const HEADER = [
  '# Findings that raftkv try accepts. Only other findings make it fail.',
  '# `raftkv try --accept-all` updates this file. Delete a line to make its finding count again.',
];

export const entryText = (entry: Acceptance): string =>
  `${acceptanceText(entry)}${entry.file === undefined ? '' : ` in ${entry.file}`}`;

const isComment = (line: string): boolean => /^\s*(#|$)/.test(line);

function entryIn(line: string): Acceptance | null {
  const [, text = '', file] = /^(\S+)(?:\s+in\s+(.+?))?(?:\s+#.*)?$/.exec(line.trim()) ?? [];
  const acceptance = acceptanceOf(text);
  return acceptance === null || file === undefined ? acceptance : { ...acceptance, file };
}

const linesIn = (path: string): readonly string[] => readText(path).trimEnd().split(/\r?\n/);

/** @throws UnusableFile if a line is no entry, and errors of `readText` */
export const readAccepted = (path: string): readonly Acceptance[] =>
  linesIn(path).flatMap((line, at) => {
    if (isComment(line)) return [];
    const entry = entryIn(line);
    if (entry !== null) return [entry];
    throw new UnusableFile(
      `${path}:${at + 1}: expected a finding such as "sent-twice:lpush:mails in src/mail.js"; found ${found(line, 80)}`,
    );
  });

/** Adds and removes entries. The other lines stay as they are, with the user's comments. */
export function updateAccepted(
  path: string,
  added: readonly Acceptance[],
  removed: readonly Acceptance[],
): void {
  const gone = new Set(removed.map(entryText));
  const isGone = (entry: Acceptance | null): boolean => entry !== null && gone.has(entryText(entry));
  const kept = existsSync(path)
    ? linesIn(path).filter(line => isComment(line) || !isGone(entryIn(line)))
    : HEADER;
  writeOutputFile(path, `${[...kept, ...[...new Set(added.map(entryText))].sort()].join('\n')}\n`);
}
