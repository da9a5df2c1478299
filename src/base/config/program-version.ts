/**
 * The version of this program, from package.json.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { shippedFile } from './load-config.ts';

export const programVersion = (): string => {
  const { version } = JSON.parse(readFileSync(shippedFile('package.json'), 'utf8')) as { version: string };
  return version;
};
