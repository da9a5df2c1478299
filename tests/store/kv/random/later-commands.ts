/**
 * Random commands that Redis supports since 7.4, by family.
 *
 * @module
 */
import type { Words } from '../replica.ts';
import { COMPARED_STRING_TEMPLATES } from './compared-strings.ts';
import { HASH_FIELD_TEMPLATES } from './hash-fields.ts';
import { HASH_TEMPLATES } from './hashes.ts';
import { INCREX_TEMPLATES } from './increx.ts';
import { Random, type Template } from './random.ts';
import { STREAM_DELETION_TEMPLATES } from './stream-deletions.ts';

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
