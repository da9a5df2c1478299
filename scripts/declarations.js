/**
 * Writes the type declarations for other projects to the places that `exports` in package.json names.
 *
 * The compiler creates declarations for every module that the entries use. Those that the declarations of the entries never refer to are
 * removed again.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withLock } from './build-lock.js';

const ENTRIES = {
  '.': ['../src/index.ts', '../src/harness/check.ts'],
  // Declarations of CommonJS modules must be in a folder of type `commonjs`.
  commonjs: ['../tools/try/test-store/entry/index.ts'],
};

const STAMP = join('dist', '.declared');
const NAMED = /(?<=(?:from |import\()['"])(\.[^'"]+)\.[jt]s(?=['"])/g;

/** Adds `file` and all declarations that it refers to to `found`. */
function follow(file, found) {
  if (found.has(file) || !existsSync(file)) return;
  found.add(file);
  const text = readFileSync(file, 'utf8');
  // The compiler keeps the `.ts` of an import, which older compilers reject.
  writeFileSync(file, text.replace(NAMED, '$1.js'));
  for (const [, path] of text.matchAll(NAMED)) follow(join(dirname(file), `${path}.d.ts`), found);
}

process.chdir(join(import.meta.dirname, '..'));

const timeOf = path => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

function declare(outDir, files) {
  const project = join('dist', `declarations-${process.pid}.json`);
  const compilerOptions = {
    outDir,
    noEmit: false,
    emitDeclarationOnly: true,
    noCheck: true,
    incremental: false,
    tsBuildInfoFile: null,
  };
  writeFileSync(
    project,
    JSON.stringify({ extends: '../tsconfig.json', compilerOptions, include: [], files }),
  );
  const compiler = join('node_modules', 'typescript', 'bin', 'tsc');
  const { status } = spawnSync(process.execPath, [compiler, '-p', project], { stdio: 'inherit' });
  rmSync(project);
  if (status !== 0) throw new Error('the types cannot be declared');
}

// Several tests pack the project at the same time.
await withLock(join('dist', '.declaring'), () => {
  if (timeOf(STAMP) > timeOf(join('dist', '.built'))) return;
  const named = new Set();
  for (const [outDir, files] of Object.entries(ENTRIES)) {
    declare(outDir, files);
    for (const file of files)
      follow(join('dist', outDir, file.replace('../', '').replace(/\.ts$/, '.d.ts')), named);
  }
  for (const folder of [join('dist', 'src'), join('dist', 'tools'), join('dist', 'commonjs')]) {
    for (const name of readdirSync(folder, { recursive: true })) {
      const path = join(folder, name);
      if (path.endsWith('.d.ts') && !named.has(path)) rmSync(path);
    }
  }
  writeFileSync(STAMP, '');
});
