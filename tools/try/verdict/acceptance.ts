/**
 * Findings that the user accepts, so that they do not count as failures: all findings of a kind, or only those about one command and key,
 * as in `sent-twice:xadd:events`. An entry of the file of accepted findings names a place instead: the source file and the code
 * of the line, which stay the same when the line moves.
 *
 * @module
 */

import { bytesOfText } from '../../../src/base/stored-text.ts';
import { FINDING_KINDS, type FindingKind } from '../../../src/contract/calls/finding.ts';
import { globMatcher } from '../../../src/store/kv/glob.ts';
import { widePattern } from '../search/sites.ts';
import type { Finding } from './finding.ts';

export interface Acceptance {
  readonly kind: FindingKind;
  /** Name of the command in lower case; null: any command. */
  readonly command: string | null;
  /** Pattern of the key, with the syntax of KEYS; null: any key. */
  readonly key: string | null;
  /** Source file of the call; absent: any file. */
  readonly file?: string;
  /** The code of the line in that file. Such an entry covers all keys of this place, and no other place. */
  readonly code?: string;
  /** The version of the script that this line runs. A changed script is changed code. Absent: any script. */
  readonly scriptId?: string | undefined;
}

/** Returns what tells the line `file:line` from all others of its file; null if that is not known. */
export type CodeAt = (source: string) => string | null;

/** One retry shows as any of these, depending on what the test looks at. */
const RETRY_KINDS: readonly FindingKind[] = ['sent-twice', 'other-answer', 'other-data', 'unconfirmed'];

/** Equal for the kinds that are one bug if they have the same place. */
export const causeOf = (kind: FindingKind): FindingKind => (RETRY_KINDS.includes(kind) ? 'sent-twice' : kind);

/** Whether a finding of this kind says all that one of the other kind on its line would. A retry that changed nothing is no double write. */
export const includes = (kind: FindingKind, other: FindingKind): boolean =>
  causeOf(kind) === causeOf(other) && !(kind === 'other-answer' && other === 'sent-twice');

/** Returns the place of a finding as `file:line`. */
export const sourceOf = ({ calls, aim }: Finding): string | undefined => (calls[0] ?? aim)?.source;

/** Parses `KIND`, `KIND:COMMAND` or `KIND:COMMAND:KEY`; `*` stands for any command. Returns null if the text has none of these forms. */
export function acceptanceOf(text: string): Acceptance | null {
  const [, name = '', command = '*', key = null] = /^([^:]*)(?::([^:]+)(?::(.+))?)?$/s.exec(text) ?? [];
  const kind = FINDING_KINDS.find(each => each === name);
  if (kind === undefined) return null;
  return { kind, command: command === '*' ? null : command.toLowerCase(), key };
}

/** Returns the text for `--accept`. */
export const acceptanceText = ({ kind, command, key }: Acceptance): string =>
  [kind, ...(key === null ? (command === null ? [] : [command]) : [command ?? '*', key])].join(':');

export const fileOf = (source: string): string =>
  source.slice(0, source.lastIndexOf(':')).replaceAll('\\', '/');

/** A client sends the same script with EVAL on a new connection, and with EVALSHA afterwards. */
const plainName = (name: string): string => name.replace('evalsha', 'eval');

const matchesKey = (pattern: string, key: string): boolean =>
  globMatcher(bytesOfText(pattern))(bytesOfText(key));

/** The search takes each part with a digit for an id. An acceptance must keep names such as `s3uploads` and `oauth2`. */
const keyPatternOf = (key: string): string =>
  key
    .split(/(?<=[:/.])/)
    .map(part => (/^[a-z]+\d{1,2}[a-z]+\W?$|^[a-z]{4,}\d\W?$/.test(part) ? part : widePattern(part)))
    .join('');

/**
 * Returns the acceptance for this finding.
 *
 * @param sitePattern the pattern under which the search has grouped the keys of the struck call
 */
export function acceptanceFor(
  finding: Finding,
  sitePattern: string | null = null,
  codeAt?: CodeAt,
): Acceptance {
  const { names = [], keys = [], source } = finding.calls[0] ?? finding.aim ?? {};
  const { scriptId } = finding.calls[0] ?? {};
  const [command, key = ''] = [names[0], keys[0]];
  const isFamily = sitePattern !== null && sitePattern !== widePattern(key) && matchesKey(sitePattern, key);
  const code = source === undefined ? null : (codeAt?.(source) ?? null);
  // Commas and spaces separate acceptances. `?` stands for one byte.
  const plain = (isFamily ? sitePattern : keyPatternOf(key)).replace(/[,\s\p{C}]/gu, character =>
    character < '\x80' ? '?' : '*',
  );
  return {
    kind: finding.kind,
    command: command === undefined ? null : plainName(command),
    key: key === '' ? null : plain,
    ...(source === undefined ? {} : { file: fileOf(source) }),
    ...(code === null ? {} : { code }),
    ...(code === null || scriptId === undefined ? {} : { scriptId }),
  };
}

export function accepts(
  { kind, command, key, file, code, scriptId }: Acceptance,
  finding: Finding,
  codeAt?: CodeAt,
  compiledLineOf?: (source: string) => string | undefined,
): boolean {
  const { names = [], keys = [], source } = finding.calls[0] ?? finding.aim ?? {};
  if (command !== null && !names.map(plainName).includes(plainName(command))) return false;
  if (scriptId !== undefined && (finding.calls[0]?.scriptId ?? scriptId) !== scriptId) return false;
  // An entry may be from a time when the wrapper sent only one script.
  const lines = [source, finding.calls[0]?.wrapper]
    .flatMap(line => (line === undefined ? [] : [line, compiledLineOf?.(line) ?? line]))
    .filter(line => fileOf(line) === (file ?? fileOf(line)));
  if (source !== undefined && lines.length === 0) return false;
  if (code !== undefined) return includes(kind, finding.kind) && lines.some(line => codeAt?.(line) === code);
  return kind === finding.kind && (key === null || keys.some(each => matchesKey(key, each)));
}
