/** @module Tells what an RDB file contains, or lacks, besides the data that this store loads from it. */
import { plainCount } from '../../base/text/count.ts';
import type { RdbDescription } from './rdb-file.ts';

export function rdbWarnings({
  expired = 0,
  rounded = 0,
  hasChecksum = true,
  modules = [],
}: Partial<RdbDescription>): readonly string[] {
  return [
    ...(hasChecksum
      ? []
      : [
          'warning: the file has no checksum (rdbchecksum no, or Redis before 2.6), so damage inside keys and values goes unnoticed',
        ]),
    ...(rounded === 0
      ? []
      : [
          `rounded by up to a second: the expiry of ${plainCount(rounded, 'key')}, more than 140,000 years from now`,
        ]),
    ...(expired === 0 ? [] : [`left out: ${plainCount(expired, 'key')} whose TTL has run out`]),
    ...(modules.length === 0
      ? []
      : [
          `warning: left out: data of modules that belongs to no key, such as search indexes (${modules.join(', ')})`,
        ]),
  ];
}
