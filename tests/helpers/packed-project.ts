/**
 * Creates a project that uses the published package, with the examples of docs/develop/testing.md and the usual test runners.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { HANG_MS } from './hang-limit.ts';
import { isLong } from './long-form.ts';

const PROGRAMS = shippedFile('tests/runners/node_modules');

export interface ProgramEnd {
  /** Null if the program did not end by itself. */
  readonly status: number | null;
  readonly text: string;
}

/** Returns the examples of docs/develop/testing.md as texts by their path. */
export function manualFiles(): ReadonlyMap<string, string> {
  const manual = ['docs/develop/testing.md', 'examples/test-runners.md']
    .map(page => readFileSync(shippedFile(page), 'utf8'))
    .join('');
  const files = manual.matchAll(/<!-- file: (\S+) -->\n```\w+\n([\s\S]*?)```/g);
  return new Map(Array.from(files, ([, path = '', text = '']) => [path, text]));
}

/** Returns whether all test runners are installed, and prints a message if not. */
export function hasRunners(): boolean {
  const isThere = ['jest', 'jest-environment-jsdom'].every(name => existsSync(join(PROGRAMS, name)));
  if (!isThere) process.stdout.write('skipped: needs npm ci --prefix tests/runners\n');
  return isThere;
}

/** Returns the path of a program in the packages of the runners or of this project. */
export function programFile(path: string): string {
  const places = [join(PROGRAMS, path), shippedFile(join('node_modules', path))];
  return places.find(existsSync) ?? path;
}

export class PackedProject {
  /** The folder is inside this project, so that clients and dependencies are found. */
  readonly #folder = mkdtempSync(shippedFile('dist/tried-'));

  /** @throws Error with the output of the step that has failed */
  constructor() {
    const home = this.at('node_modules/raftkv-tui');
    mkdirSync(home, { recursive: true });
    const declared = runProgram(process.execPath, [shippedFile('scripts/declarations.js')], shippedFile('.'));
    if (declared.status !== 0) throw new Error(declared.text);
    if (isLong) packInto(home, this.#folder);
    else copyInto(home);
    this.write('package.json', '{ "name": "tried", "private": true }');
    // Without this file, tsx and webpack would follow the `paths` of this repository to the declarations.
    this.write('tsconfig.json', '{}');
    symlinkSync(join(PROGRAMS, 'vitest'), this.at('node_modules/vitest'));
    for (const [path, text] of manualFiles()) this.write(path, text);
  }

  at(path: string): string {
    return join(this.#folder, 'project', path);
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), text);
  }

  /** Runs Node in a folder of the project. */
  node(folder: string, args: readonly string[], options = ''): ProgramEnd {
    return runProgram(process.execPath, args, this.at(folder), options);
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** @throws Error with the output of npm or tar */
function packInto(home: string, scratch: string): void {
  const pack = ['pack', '--silent', '--ignore-scripts', '--pack-destination', scratch];
  const packed = runProgram('npm', pack, shippedFile('.'));
  const tarball = join(scratch, packed.text.trim().split('\n').at(-1) ?? '');
  const unpacked = runProgram('tar', ['-xzf', tarball, '--strip-components=1', '-C', home], home);
  if (unpacked.status !== 0) throw new Error(packed.text + unpacked.text);
}

/** Copies the code that `files` in package.json names. `npm pack` takes several seconds, and `install/routes` tests its result. */
function copyInto(home: string): void {
  const { files } = JSON.parse(readFileSync(shippedFile('package.json'), 'utf8')) as { files: string[] };
  const paths = files
    .filter(entry => !/^!|\*\*|^(docs|examples)$/.test(entry))
    .map(entry => (entry.includes('*') ? dirname(entry) : entry));
  // Other tests write and rename the compiled code of threads at any time.
  const filter = (path: string): boolean => !path.endsWith('.compiled');
  for (const path of new Set(['package.json', ...paths]))
    cpSync(shippedFile(path), join(home, path), { recursive: true, filter });
}

function runProgram(program: string, args: readonly string[], cwd: string, options = ''): ProgramEnd {
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd,
    encoding: 'utf8',
    timeout: HANG_MS,
    env: { ...process.env, NODE_TEST_CONTEXT: undefined, NODE_OPTIONS: options, FORCE_COLOR: '0', CI: '1' },
  });
  return { status, text: stdout + stderr };
}
