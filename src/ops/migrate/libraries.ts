/**
 * Copies function libraries from one store to another. They belong to the whole store, not to one database.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.js';
import type { StoreEnd } from './store-end.js';

export interface CopiedLibraries {
  /** Names of the libraries that both stores now have. */
  readonly libraries: readonly string[];
  /** Reason why other libraries were not copied, or null if all were copied. */
  readonly librariesLeft: string | null;
}

/**
 * Copies the libraries. A library that differs in the target is replaced only with `overwrite`. Libraries that cannot be copied do not stop
 * the migration.
 */
export async function copyLibraries(
  from: StoreEnd,
  to: StoreEnd,
  overwrite: boolean,
): Promise<CopiedLibraries> {
  const libraries: string[] = [];
  try {
    const wanted = (await from.libraries?.()) ?? new Map<string, string>();
    if (wanted.size === 0) return { libraries, librariesLeft: null };
    if (to.libraries === undefined) throw new OperationFailed(`${to.name} does not support functions`);
    const present = await to.libraries('all');
    for (const [name, text] of wanted) {
      const options = overwrite ? ['REPLACE'] : [];
      if (present.get(name) !== text) await to.write([['FUNCTION', 'LOAD', ...options, text]]);
      libraries.push(name);
    }
    return { libraries, librariesLeft: null };
  } catch (error) {
    if (error instanceof OperationFailed) return { libraries, librariesLeft: error.message };
    throw error;
  }
}
