/**
 * Collects the files that a host needs to run this program: its own files and those of all packages that it uses at run
 * time, copied from this machine. No package registry is involved, so the hosts run exactly what was tested here.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { shippedFile } from '../../base/config/load-config.js';
import { DeployError } from './deploy-error.js';
import { hashOfFiles } from './files-hash.js';

export interface ProgramFiles {
  /** Folder to which the file names are relative. */
  readonly base: string;
  /** Sorted names relative to `base`. The layout is kept, so that packages find each other. */
  readonly files: readonly string[];
  /** Path of the command line program, relative to `base`. */
  readonly entry: string;
  /** Version plus a hash over all names and contents. Equal names mean equal programs. */
  readonly name: string;
}

interface PackageManifest {
  readonly name?: string;
  readonly version?: string;
  readonly files?: readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

/** Folder and packages of the terminal UI. Servers do not need them, and they would be most of the files. */
const TERMINAL_FOLDER = 'dist/tui';
const TERMINAL_PACKAGES: ReadonlySet<string> = new Set(['ink', 'react']);

/** Files that are needed only for building or reading, not for running. */
const LEFT_OUT = /\.(map|md|markdown|d\.[cm]?ts|compiled)$|(^|\/)(\.bin|\.package-lock\.json)$/;

/** @throws DeployError `local` if a package is missing */
export function collectProgram(): ProgramFiles {
  const root = packageRoot();
  const manifest = readManifest(root);
  const build = buildFolder(root);
  const roots = (manifest.files ?? [])
    .filter(path => !path.startsWith(TERMINAL_FOLDER))
    .map(path => path.replace(/^dist\//, `${build}/`));
  const own = ['package.json', 'package-lock.json', 'LICENSE', ...roots];
  const base = baseOf(root);
  const ownFiles = own.flatMap(path => filesUnder(join(root, path)));
  const packages = packagesUsed(root);
  const paths = [...ownFiles, ...packages.flatMap(folder => filesUnder(folder))].map(path =>
    relativeTo(base, path),
  );
  const files = [...new Set(paths)].filter(path => !LEFT_OUT.test(path)).sort();
  const name = `${manifest.version ?? '0'}-${hashOfFiles(files, file => readFileSync(join(base, file)))}`;
  return { base, files, entry: programEntry(), name };
}

const packageRoot = (): string => dirname(realpathSync(shippedFile('package.json')));

/** Returns the path of the command line program in a release. */
export function programEntry(): string {
  const root = packageRoot();
  return relativeTo(baseOf(root), join(root, buildFolder(root), 'src/cli/main.js'));
}

const readManifest = (folder: string): PackageManifest =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as PackageManifest;

/** Returns the build folder that contains this module, so that the running build is the one that is packed. */
function buildFolder(root: string): string {
  const [folder] = relative(root, realpathSync(import.meta.dirname)).split(sep);
  return folder ?? 'dist';
}

/**
 * Returns the folder to which all names are relative. If this package is installed in another project, both share the
 * packages of that project, so the layout starts at the project's folder.
 */
function baseOf(root: string): string {
  const at = `${root}${sep}`.indexOf(`${sep}node_modules${sep}`);
  return at < 0 ? root : root.slice(0, at);
}

/** Returns the folders of all packages that are used at run time, directly or indirectly. */
function packagesUsed(root: string): readonly string[] {
  const found = new Set<string>();
  const visit = (folder: string): void => {
    const { dependencies = {}, optionalDependencies = {} } = readManifest(folder);
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      if (folder === root && TERMINAL_PACKAGES.has(name)) continue;
      const used = findPackage(folder, name);
      if (used === null && !(name in optionalDependencies)) {
        throw new DeployError(
          'local',
          `package ${name}, which ${folder} needs, is not installed: run npm ci`,
        );
      }
      if (used === null || found.has(used)) continue;
      found.add(used);
      visit(used);
    }
  };
  visit(root);
  return [...found];
}

/** Returns the folder in which Node.js would find the package from `folder`. Returns null if the package is not installed. */
function findPackage(folder: string, name: string): string | null {
  for (let place = folder; ; place = dirname(place)) {
    const candidate = join(place, 'node_modules', name);
    if (existsSync(join(candidate, 'package.json'))) return candidate;
    if (dirname(place) === place) return null;
  }
}

/** Returns absolute paths. Nested `node_modules` folders are skipped, because `packagesUsed` finds the packages in them. */
function filesUnder(path: string): readonly string[] {
  if (!existsSync(path)) return [];
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path)
    .filter(name => name !== 'node_modules')
    .flatMap(name => filesUnder(join(path, name)));
}

/** @throws DeployError if the path lies outside of `base`, as with a linked package */
function relativeTo(base: string, path: string): string {
  const name = relative(base, path).split(sep).join('/');
  if (name.startsWith('../')) {
    throw new DeployError('local', `${path} lies outside ${base}: install the program with npm ci`);
  }
  return name;
}
