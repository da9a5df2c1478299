/**
 * Maps commands to the categories that ACL and COMMAND report.
 *
 * @module
 */
import type { CommandEntry } from '../gateway-command.ts';

/** Redis names of the command groups that have another name here. */
const CATEGORY_NAMES: Readonly<Record<string, string>> = {
  generic: '@keyspace',
  server: '@admin',
  transactions: '@transaction',
  zset: '@sortedset',
  'sorted-set': '@sortedset',
};

export function categoriesOf({ kind, command }: CommandEntry): readonly string[] {
  const group = kind === 'store' || kind === 'once' ? command.family : command.group;
  const categories = [CATEGORY_NAMES[group] ?? `@${group}`];
  if (kind === 'store') categories.unshift(command.access === 'write' ? '@write' : '@read');
  if (kind === 'store' && command.waiting !== undefined) categories.push('@blocking');
  if (kind === 'gateway' && command.role === 'admin') categories.push('@dangerous');
  return [...new Set(categories)];
}
