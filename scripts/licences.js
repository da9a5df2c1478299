/**
 * Collects the licences and notices of the packages in a bundle. The licences require a copy next to the code.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Licence texts for the packages that are published without one. */
const MISSING = join(import.meta.dirname, 'licences');
const PACKAGE_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;

function noticesOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const files = readdirSync(folder)
    .filter(entry => /^(licen[cs]e|copying|notice)/i.test(entry))
    .sort()
    .map(entry => join(folder, entry));
  const supplied = join(MISSING, `${name.replace('/', '+')}.txt`);
  if (existsSync(supplied)) files.push(supplied);
  // A package manager that ignores package-lock.json can choose other packages. The installation must not fail because of that.
  if (files.length === 0)
    process.stderr.write(`${name} has no licence file: add its licence as ${supplied}\n`);
  return [`${name} ${version} (${license})\n`, ...files.map(file => readFileSync(file, 'utf8'))].join('\n');
}

/** Returns the folders of the bundled packages. @param metafiles what esbuild reports about the bundles */
export function packageFoldersOf(metafiles) {
  const folders = new Set();
  for (const path of metafiles.flatMap(({ inputs }) => Object.keys(inputs))) {
    const folder = PACKAGE_FOLDER.exec(path)?.[0];
    if (folder !== undefined) folders.add(folder);
  }
  return [...folders].sort();
}

export const licencesOf = metafiles =>
  packageFoldersOf(metafiles)
    .map(noticesOf)
    .join(`\n${'-'.repeat(80)}\n`);
