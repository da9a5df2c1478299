/**
 * The file of accepted findings, which users commit. Each line has the form of `--accept`, and may end with the source file of the call
 * with the code of its line and the version of its script. No entry has a line number, so the file survives moved lines.
 *
 * `try` reads this file again, so `***` must not replace a part of an entry. A secret in a key becomes the wildcard `*`, and a line of
 * code with a secret becomes its digest. File names stay, because the repository shows them anyway.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UnusableFile } from '../../../src/base/console/cli-error.ts';
import { found } from '../../../src/base/text/found.ts';
import { printableLine } from '../../../src/base/text/printable.ts';
import { readText } from '../../../src/base/text/read-text.ts';
import { hideAllPasswords } from '../../../src/base/text/secrets.ts';
import type { FindingKind } from '../../../src/contract/calls/finding.ts';
import { nearPath } from '../hook-notes.ts';
import type { Coverage } from '../search/coverage.ts';
import type { FaultKind } from '../search/fault-kinds.ts';
import {
  type Acceptance,
  acceptanceOf,
  acceptanceText,
  type CodeAt,
  causeOf,
  fileOf,
} from '../verdict/acceptance.ts';

const HEADER = [
  '# Findings that raftkv try accepts. Only other findings make it fail.',
  '# `raftkv try --accept-all` updates this file. Delete a line to make its finding count again.',
];
const ENTRY = /^(\S+)(?:\s+in\s+(.+?)(?:\s+at\s+`([^`]*)`(?:\s+with\s+script\s+(\w+))?)?)?(?:\s+#.*)?$/;
const CODE_CHARACTERS = 80;
/** A longer line is minified code, which has many places. */
const LONGEST_LINE = 400;

/** Returns the code of each line of a file. Lines with the same code get numbers. */
function codesIn(file: string): readonly (string | null)[] {
  const counts = new Map<string, number>();
  try {
    return readFileSync(file, 'utf8')
      .split('\n')
      .map(line => {
        const plain = line.trim().replace(/\s+/g, ' ').replace(/["`]/g, "'").replace(/[;,]$/, '');
        const code = printableLine(plain.slice(0, CODE_CHARACTERS));
        const count = (counts.get(code) ?? 0) + 1;
        counts.set(code, count);
        if (plain === '' || plain.length > LONGEST_LINE) return null;
        return count === 1 ? code : `${code} (${count})`;
      });
  } catch {
    return [];
  }
}

/** Returns a function that reads each source file once. */
export function codeReader(): CodeAt {
  const files = new Map<string, readonly (string | null)[]>();
  return source => {
    const file = fileOf(source);
    const codes = files.get(file) ?? codesIn(file);
    files.set(file, codes);
    return codes[Number(source.slice(file.length + 1)) - 1] ?? null;
  };
}

export function entryText(entry: Acceptance): string {
  const { file, code, scriptId } = entry;
  const script = scriptId === undefined ? '' : ` with script ${scriptId}`;
  if (code !== undefined)
    return `${acceptanceText({ ...entry, key: null })} in ${file} at \`${code}\`${script}`;
  return `${acceptanceText(entry)}${file === undefined ? '' : ` in ${file}`}`;
}

const digestOf = (code: string): string =>
  `sha256:${createHash('sha256').update(code).digest('hex').slice(0, 12)}`;

/** Looks at the whole line, because `code` may end in the middle of a secret. */
function hasSecretAt(file: string, code: string): boolean {
  const at = codesIn(file).indexOf(code);
  const line = at === -1 ? code : (readFileSync(file, 'utf8').split('\n')[at] ?? code);
  return hideAllPasswords(line) !== line;
}

/** Returns the line that stands for the entry in the file. */
function storedText(entry: Acceptance): string {
  const { file, code, key } = entry;
  if (file !== undefined && code !== undefined)
    return entryText(hasSecretAt(file, code) ? { ...entry, code: digestOf(code) } : entry);
  return entryText({ ...entry, key: key === null ? null : hideAllPasswords(key).replaceAll('***', '*') });
}

/** Returns the code that `storedText` has replaced with its digest. Other code stays as it is. */
function codeFor(stored: string, file: string): string {
  if (!stored.startsWith('sha256:')) return stored;
  return codesIn(file).find(code => code !== null && digestOf(code) === stored) ?? stored;
}

const isComment = (line: string): boolean => /^\s*(#|$)/.test(line);

/** A path begins in the working directory or in the folder of the file of entries. It may end with a line number. */
function entryIn(line: string, path: string): Acceptance | null {
  const [, text = '', given, code, scriptId] = ENTRY.exec(line.trim()) ?? [];
  const acceptance = acceptanceOf(text);
  if (acceptance === null || given === undefined) return acceptance;
  const name = given.replace(/:\d+$/, '').replaceAll('\\', '/');
  const file = [resolve(name), resolve(dirname(path), name)].find(existsSync) ?? resolve(name);
  return {
    ...acceptance,
    file: nearPath(file),
    ...(code === undefined ? {} : { code: codeFor(code, file) }),
    ...(scriptId === undefined ? {} : { scriptId }),
  };
}

const linesIn = (path: string): readonly string[] => readText(path).trimEnd().split(/\r?\n/);

/** @throws UnusableFile if a line is no entry, and errors of `readText` */
export const readAccepted = (path: string): readonly Acceptance[] =>
  linesIn(path).flatMap((line, at) => {
    if (isComment(line)) return [];
    const entry = entryIn(line, path);
    if (entry !== null) return [entry];
    throw new UnusableFile(
      `${path}:${at + 1}: expected a finding such as "sent-twice:lpush:mails in src/mail.js"; found ${found(line, 80)}`,
    );
  });

/** The fault that shows each cause. Any fault may be the one behind the other causes. */
const SHOWN_BY: Partial<Record<FindingKind, FaultKind>> = {
  'sent-twice': 'reply',
  'taken-and-lost': 'reply',
  'half-done': 'reply',
  'lost-update': 'order',
  'claimed-twice': 'order',
  'never-reloaded': 'noscript',
};

/** Whether a complete search without this finding shows that it no longer occurs: its line is gone, or has had its fault. */
export function isRefuted({ kind, file, code }: Acceptance, { sites }: Coverage, codeAt: CodeAt): boolean {
  if (file !== undefined && code !== undefined && existsSync(file) && !codesIn(file).includes(code))
    return true;
  const fault = SHOWN_BY[causeOf(kind)];
  const isHere = (source: string | null): boolean =>
    file === undefined ||
    (source !== null && fileOf(source) === file && (code === undefined || codeAt(source) === code));
  return sites.some(
    ({ source, results }) =>
      fault !== undefined &&
      isHere(source) &&
      results[fault]?.some(each => each === 'survived' || each === 'failed'),
  );
}

/** Adds and removes entries. The other lines stay as they are, with the user's comments. */
export function updateAccepted(
  path: string,
  added: readonly Acceptance[],
  removed: readonly Acceptance[],
): void {
  const gone = new Set(removed.map(entryText));
  const isGone = (entry: Acceptance | null): boolean => entry !== null && gone.has(entryText(entry));
  const kept = existsSync(path)
    ? linesIn(path).filter(line => isComment(line) || !isGone(entryIn(line, path)))
    : HEADER;
  writeFileSync(path, `${[...kept, ...[...new Set(added.map(storedText))].sort()].join('\n')}\n`);
}
