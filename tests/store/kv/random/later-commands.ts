/**
 * Random commands that Redis supports since 7.4, by family.
 *
 * @module
 */
import type { Words } from '../replica.js';
import { COMPARED_STRING_TEMPLATES } from './compared-strings.js';
import { HASH_FIELD_TEMPLATES } from './hash-fields.js';
import { HASH_TEMPLATES } from './hashes.js';
import { INCREX_TEMPLATES } from './increx.js';
import { Random, type Template } from './random.js';
import { STREAM_DELETION_TEMPLATES } from './stream-deletions.js';

export const LATER_FAMILIES: Readonly<Record<string, readonly Template[]>> = {
  'fields that expire': [...HASH_FIELD_TEMPLATES, ...HASH_FIELD_TEMPLATES, ...HASH_TEMPLATES],
  'numbers within bounds': INCREX_TEMPLATES,
  'strings that are compared': COMPARED_STRING_TEMPLATES,
  'entries that groups refer to': STREAM_DELETION_TEMPLATES,
};

/** Returns commands of each family. The seed determines all of them. */
export function laterCommands(seed: number, count: number): Readonly<Record<string, readonly Words[]>> {
  return Object.fromEntries(
    Object.entries(LATER_FAMILIES).map(([family, templates]) => {
      const random = new Random(seed);
      return [family, Array.from({ length: count }, () => random.pick(templates)(random))];
    }),
  );
}
