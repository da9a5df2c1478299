/**
 * Checks the types of the whole project, or only of some folders and files with their imports: `npm run typecheck -- src/store/raft`
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';

const ROOT = resolve(import.meta.dirname, '..');
/** Code for browsers and the hooks in JavaScript need other settings of the compiler. */
const PROJECTS = ['.', 'src/explain/page/viewer', 'tools/lab/page', 'tools/try/hooks'];

const contains = (folder, path) => `${path}${sep}`.startsWith(`${folder}${sep}`);

function run(script, ...args) {
  const options = { cwd: ROOT, stdio: 'inherit' };
  return spawnSync(process.execPath, [join(ROOT, script), ...args], options).status === 0;
}

const compile = project => run('node_modules/typescript/bin/tsc', '-p', project);

/** Returns the folders and files that belong both to the project and to one of the paths. */
function partOf(project, paths) {
  const { include, exclude } = JSON.parse(readFileSync(join(ROOT, project, 'tsconfig.json'), 'utf8'));
  const absolute = name => resolve(ROOT, project, name);
  return include
    .map(absolute)
    .flatMap(folder =>
      paths.flatMap(path => (contains(path, folder) ? folder : contains(folder, path) ? path : [])),
    )
    .filter(path => !exclude.some(name => contains(absolute(name), path)));
}

function compilePart(project, include) {
  // The compiler looks for the types of Node.js above the folder of the project.
  mkdirSync(join(ROOT, 'dist'), { recursive: true });
  using folder = mkdtempDisposableSync(join(ROOT, 'dist', 'typecheck-'));
  const compilerOptions = { incremental: false, tsBuildInfoFile: null };
  const part = { extends: join(ROOT, project, 'tsconfig.json'), compilerOptions, include };
  writeFileSync(join(folder.path, 'tsconfig.json'), JSON.stringify(part));
  return compile(folder.path);
}

/** Tests and benchmarks import the libraries of the slow tests, and the package's own declarations. */
const prepare = () => run('scripts/test-libraries.js') && run('scripts/declarations.js');

function checkPaths(paths) {
  const unknown = paths.find(
    path => !existsSync(path) || PROJECTS.every(each => partOf(each, [path]).length === 0),
  );
  if (unknown !== undefined) {
    process.stderr.write(`${unknown} is no folder or file that the compiler checks\n`);
    return false;
  }
  const needsLibraries = partOf('.', paths).some(path =>
    ['tests', 'bench'].some(name => contains(join(ROOT, name), path)),
  );
  if (needsLibraries && !prepare()) return false;
  return PROJECTS.every(project => {
    const include = partOf(project, paths);
    return include.length === 0 || compilePart(project, include);
  });
}

// npm runs scripts in the root, and names the user's folder in INIT_CWD.
const paths = process.argv.slice(2).map(path => resolve(process.env.INIT_CWD ?? '.', path));
const hasPassed = paths.length === 0 ? prepare() && PROJECTS.every(compile) : checkPaths(paths);
process.exitCode = hasPassed ? 0 : 1;
