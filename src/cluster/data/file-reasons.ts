/**
 * Readable reasons why a file or directory cannot be used.
 *
 * @module
 */
import { codeOf, messageOf } from '../../base/text/errors.ts';

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'this user may not write to it',
  EPERM: 'this user may not write to it',
  EROFS: 'the file system is read-only',
  ENOTDIR: 'it is no directory, or lies below a file',
  EEXIST: 'it is no directory, but a file or a link to nothing',
  ENOENT: 'it does not exist, and cannot be made there',
  ENOSPC: 'no space is left for so much as a name in it',
  EDQUOT: 'this user has used up the space allowed',
  ENAMETOOLONG: 'its name is too long',
  ELOOP: 'its symbolic links lead in a circle',
  EIO: 'the disk reports an error',
  ENODEV: 'there is no such device',
  EBUSY: 'it is in use',
};

const DISK_FULL_CODES: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT', 'EFBIG', 'disk-full']);

/** Whether a system call or a node has failed for lack of disk space. */
export const isDiskFull = (error: unknown): boolean => DISK_FULL_CODES.has(codeOf(error));

/** Translates the error code of a system call into words. Other errors keep their message. */
export function reasonOf(error: unknown): string {
  const code = codeOf(error) ?? '';
  return REASONS[code] ?? messageOf(error);
}
