/**
 * A private copy of the checkout and its build, in which modules are changed. The checkout itself stays free for other work.
 *
 * @module
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PROJECT = join(import.meta.dirname, '..', '..');
const CACHE = join(PROJECT, 'node_modules', '.cache', 'mutation');

export const digestOf = (...texts) => createHash('sha1').update(JSON.stringify(texts)).digest('hex');

/** Returns what `remember` has stored under this name in any run, or undefined. */
export function recall(name) {
  const path = join(CACHE, `${name}.json`);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
}

export function remember(name, value) {
  const path = join(CACHE, `${name}.json`);
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(`${path}.${process.pid}`, JSON.stringify(value));
  renameSync(`${path}.${process.pid}`, path);
  return value;
}

export class Workspace {
  root = mkdtempSync(join(tmpdir(), 'mutation-'));
  temporary = join(this.root, 't');
  #digests = new Map();

  constructor() {
    process.on('exit', () => rmSync(this.root, { recursive: true, force: true }));
    const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
      cwd: PROJECT,
      encoding: 'utf8',
    });
    const files = listed.split('\0').filter(file => file !== '' && existsSync(join(PROJECT, file)));
    for (const path of [...files, 'dist'])
      cpSync(join(PROJECT, path), join(this.root, path), { recursive: true });
    symlinkSync(join(PROJECT, 'node_modules'), join(this.root, 'node_modules'));
    mkdirSync(this.temporary);
    this.files = files.sort();
  }

  /** Returns the code as Node.js runs it: blanks replace the types. */
  read(file) {
    return stripTypeScriptTypes(readFileSync(join(this.root, file), 'utf8'));
  }

  /** Returns one digest of the content of files. */
  digest(files) {
    for (const file of files.filter(each => !this.#digests.has(each)))
      this.#digests.set(
        file,
        existsSync(join(this.root, file)) ? digestOf(readFileSync(join(this.root, file), 'utf8')) : '',
      );
    return digestOf(files.map(file => this.#digests.get(file)));
  }

  /** Runs `action` while a mutant replaces its module. */
  async withMutant({ module, start, end, replacement }, action) {
    const source = readFileSync(join(this.root, module));
    const text = this.read(module);
    writeFileSync(join(this.root, module), text.slice(0, start) + replacement + text.slice(end));
    try {
      return await action();
    } finally {
      writeFileSync(join(this.root, module), source);
    }
  }
}
