/**
 * Reads the message and the code of a caught error, and describes file system errors in words.
 *
 * @module
 */
import { noteBug } from './bug-log.ts';

/** Records the error if it is a bug, because the caller is about to reduce it to a text. */
export function messageOf(error: unknown): string {
  noteBug(error);
  return error instanceof Error ? error.message : String(error);
}

/** Returns the `code` of an error, such as `ENOENT`, or null if it has none. */
export const codeOf = (error: unknown): string | null =>
  error instanceof Error && 'code' in error ? String(error.code) : null;

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'no permission',
  EPERM: 'no permission',
  ENOENT: 'no such file or folder',
  ENOTDIR: 'a part of its path is no folder',
  EISDIR: 'expected a file, found a folder',
  EROFS: 'the file system is read-only',
  ENOSPC: 'no space left on the device',
  EDQUOT: 'the disk quota is used up',
  EMFILE: 'too many files are open',
  ENAMETOOLONG: 'the name is too long',
  ELOOP: 'its symbolic links lead in a circle',
};

/** Returns the file and the reason of a file system error. Returns null for other errors. */
export function systemErrorText(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  const { code = '', path } = error as NodeJS.ErrnoException;
  const reason = REASONS[code];
  return reason === undefined || path === undefined ? null : `${path}: ${reason}`;
}
