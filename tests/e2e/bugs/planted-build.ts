/**
 * A copy of the package in which a test can make any function of a source file throw. The copy has the real bundles and their maps.
 *
 * @module
 */
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type AnyNode,
  type FunctionExpression,
  type Node,
  type ObjectExpression,
  type Property,
  parse,
} from 'acorn';

const ROOT = join(import.meta.dirname, '../../..');

export interface Plant {
  /** The first call of any function of this file throws, once in all processes. */
  readonly file: string;
  /** The bug waits until a function of this file has run. Null: it waits for `arm`. */
  readonly after: string | null;
  /** Default: a thrown `TypeError`. No `catch` gets an `uncaught` error or a `rejection`. A `loop` blocks the thread after the call. */
  readonly kind?: 'uncaught' | 'rejection' | 'plain' | 'loop';
}

/** Every thread loads this program first. The copy calls `plantedBug` at the beginning of each function of the chosen files. */
const TRIGGER = `
const { existsSync, mkdirSync } = require('node:fs');
const { file, after, kind, folder } = JSON.parse(process.env.PLANT);
let isArming = true;
let isOver = false;
globalThis.plantedBug = place => {
  if (place === after && isArming) {
    isArming = false;
    mkdirSync(folder + '/armed', { recursive: true });
  }
  if (place !== file || isOver || !existsSync(folder + '/armed')) return;
  isOver = true;
  if (mkdirSync(folder + '/fired', { recursive: true }) === undefined) return;
  const error = new (kind === 'plain' ? Error : TypeError)('a planted error');
  if (kind === 'uncaught') setImmediate(() => { throw error; });
  else if (kind === 'loop') setImmediate(() => { for (;;); });
  else if (kind === 'rejection') Promise.reject(error);
  else throw error;
};`;

export class PlantedBuild {
  readonly folder = mkdtempSync(join(tmpdir(), 'raftkv-planted-'));
  readonly raftkv = join(this.folder, 'dist/src/cli/main.js');
  readonly tui = join(this.folder, 'dist/tui/main.js');

  /** @param files the source files that a `Plant` may name */
  constructor(files: readonly string[]) {
    const shipped: string[] = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).files;
    for (const path of ['package.json', ...shipped.filter(each => /^dist\/[^*]*$/.test(each))]) {
      const filter = (from: string): boolean => !from.endsWith('.compiled');
      cpSync(join(ROOT, path), join(this.folder, path), { recursive: true, filter });
    }
    for (const path of ['node_modules', 'examples', 'tools'])
      symlinkSync(join(ROOT, path), join(this.folder, path));
    writeFileSync(join(this.folder, 'trigger.cjs'), TRIGGER);
    for (const bundles of ['dist/program', 'dist/threads'].map(path => join(this.folder, path)))
      for (const name of readdirSync(bundles).filter(each => each.endsWith('.js')))
        addCalls(join(bundles, name), files);
  }

  /** Returns a new folder for one run, and the variables with which its programs have the bug. */
  plant(plant: Plant) {
    const folder = mkdtempSync(join(this.folder, 'run-'));
    return {
      folder,
      environment: {
        NODE_OPTIONS: `--require=${join(this.folder, 'trigger.cjs')}`,
        PLANT: JSON.stringify({ ...plant, folder }),
        RAFTKV_BUG_LOG: '',
      },
      arm: () => writeFileSync(join(folder, 'armed'), ''),
      hasFired: () => existsSync(join(folder, 'fired')),
    };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Adds no line, so that the map of the bundle stays true. */
function addCalls(bundle: string, files: readonly string[]): void {
  if (!existsSync(`${bundle}.map`)) return;
  const payload = JSON.parse(readFileSync(`${bundle}.map`, 'utf8'));
  const fileOf = (source = ''): string | undefined => files.find(file => source.endsWith(`/${file}`));
  if (!payload.sources.some(fileOf)) return;
  const map = new SourceMap(payload);
  const text = readFileSync(bundle, 'utf8');
  const program = parse(text, {
    ecmaVersion: 'latest',
    sourceType: 'module',
    locations: true,
    allowReturnOutsideFunction: true,
  });
  const calls = functionBodies(program).flatMap(({ start, loc }) => {
    const entry = map.findEntry((loc?.start.line ?? 1) - 1, loc?.start.column ?? 0);
    const file = 'originalSource' in entry ? fileOf(entry.originalSource) : undefined;
    return file === undefined ? [] : [{ at: start + 1, call: `globalThis.plantedBug?.('${file}');` }];
  });
  calls.sort((one, other) => one.at - other.at);
  const parts = calls.map(({ at, call }, index) => text.slice(calls[index - 1]?.at ?? 0, at) + call);
  writeFileSync(bundle, parts.join('') + text.slice(calls.at(-1)?.at ?? 0));
}

/** Leaves out the functions in which esbuild wraps whole modules. */
function functionBodies(program: Node): Node[] {
  const bodies: Node[] = [];
  const waiting: unknown[] = [program];
  while (waiting.length > 0) {
    const node = waiting.pop() as AnyNode;
    if (node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === '__esm') {
      const [wrapper] = node.arguments as [ObjectExpression];
      waiting.push(((wrapper.properties[0] as Property).value as FunctionExpression).body);
      continue;
    }
    if (node.type?.includes('Function') && 'body' in node && (node.body as Node).type === 'BlockStatement')
      bodies.push(node.body as Node);
    for (const [name, child] of Object.entries(node))
      if (name !== 'loc' && typeof child === 'object' && child !== null) waiting.push(child);
  }
  return bodies;
}
