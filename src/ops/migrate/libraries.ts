/**
 * Copies function libraries from one store to another. They belong to the whole store, not to one database.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { DataMissing } from '../../base/console/missing-data.ts';
import type { EarlierCopy, MigrationCheckpoint } from './checkpoint.ts';
import type { Stores } from './comparison.ts';
import { fingerprintOf } from './fingerprints.ts';
import { MigrationStopped } from './migration-stopped.ts';
import { type Libraries, LibrariesHidden, type StoreEnd } from './store-end.ts';

export interface CopiedLibraries {
  /** Names of the libraries that both stores now have. */
  readonly libraries: readonly string[];
  /** Reason why no libraries were copied. Null if all were copied. */
  readonly librariesLeft: string | null;
}

interface LibraryOptions extends Stores {
  readonly checkpoint: MigrationCheckpoint;
  readonly overwrite: boolean;
  readonly skipsFunctions?: boolean;
}

const unsupported = ({ from, to }: Stores, wanted: Libraries): DataMissing =>
  new DataMissing(from.name, { kind: 'functions', target: to.name, libraries: [...wanted.keys()] });

const isOwn = (earlier: EarlierCopy | undefined, name: string, text: string): boolean =>
  earlier?.written.has(fingerprintOf('library', name, [text])) === true;

/** Returns the names of the libraries that an earlier run has loaded, and that the source no longer has. */
export async function staleLibraries(
  options: LibraryOptions,
  earlier: EarlierCopy | undefined,
): Promise<string[]> {
  if (options.skipsFunctions === true || earlier === undefined) return [];
  const [wanted, loaded] = [await librariesOf(options.from), await librariesOf(options.to, 'all')];
  if (wanted instanceof LibrariesHidden || loaded instanceof LibrariesHidden) return [];
  return [...loaded]
    .filter(([name, text]) => !wanted.has(name) && isOwn(earlier, name, text))
    .map(([name]) => name);
}

/** Refuses a migration whose libraries are known to be left behind, before it writes a key. @throws OperationFailed */
export async function mustKeepLibraries(options: LibraryOptions): Promise<void> {
  if (options.skipsFunctions !== true) await librariesToCopy(options);
}

/** @throws OperationFailed */
async function librariesToCopy({ from, to }: Stores): Promise<Libraries> {
  const wanted = await librariesOf(from);
  if (wanted instanceof LibrariesHidden) {
    const why = wanted.message.replace(`${from.name}: `, '');
    throw new DataMissing(from.name, { kind: 'hidden-functions', why });
  }
  if (wanted.size > 0 && to.libraries === undefined) throw unsupported({ from, to }, wanted);
  return wanted;
}

/** Copies the libraries. A library of the target that no earlier run has loaded is replaced only with `overwrite`. @throws OperationFailed */
export async function copyLibraries(
  { from, to, checkpoint, overwrite, skipsFunctions }: LibraryOptions,
  earlier: EarlierCopy | undefined,
): Promise<CopiedLibraries> {
  if (skipsFunctions === true) return { libraries: [], librariesLeft: '--skip-functions leaves them out' };
  const wanted = await librariesToCopy({ from, to });
  if (to.libraries === undefined || wanted.size === 0) return { libraries: [], librariesLeft: null };
  const [anywhere, everywhere] = [await to.libraries('any'), await to.libraries('all')];
  for (const [name, text] of anywhere) {
    if (!wanted.has(name) || wanted.get(name) === text || overwrite || isOwn(earlier, name, text)) continue;
    throw new MigrationStopped(
      `${to.name} has another function library with the name ${name}. To replace it and delete no key, run the same command with --overwrite`,
    );
  }
  checkpoint.add(
    0,
    [...wanted].map(([name, text]) => fingerprintOf('library', name, [text])),
  );
  for (const [name, text] of wanted) {
    if (everywhere.get(name) === text) continue;
    try {
      await to.write([['FUNCTION', 'LOAD', ...(anywhere.has(name) ? ['REPLACE'] : []), text]]);
    } catch (error) {
      if (!(error instanceof OperationFailed)) throw error;
      // Redis has functions from version 7 on.
      if (/unknown command/.test(error.message)) throw unsupported({ from, to }, wanted);
      throw new OperationFailed(`${error.message} (while loading the function library ${name})`);
    }
  }
  return { libraries: [...wanted.keys()], librariesLeft: null };
}

async function librariesOf(store: StoreEnd, on: 'any' | 'all' = 'any'): Promise<Libraries | LibrariesHidden> {
  try {
    return (await store.libraries?.(on)) ?? new Map();
  } catch (error) {
    if (error instanceof LibrariesHidden) return error;
    throw error;
  }
}
