/** Tests that the stacks of an installed package lead to the source, and that its maps stay small. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { sourceStack } from '../../src/base/text/source-stack.ts';
import { collectProgram } from '../../src/ops/deploy/program-files.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { PackedProject } from '../helpers/packed-project.ts';
import { sourceLineOf } from '../helpers/source-line.ts';

const test = suite('the source maps of the package');
const HOME = 'node_modules/raftkv-tui';
let project: PackedProject;

/** Runs in every thread, and records each place that calls `filter`. */
const RECORDER = `
  const { appendFileSync } = require('node:fs');
  const { filter } = Array.prototype;
  const seen = new Set();
  Array.prototype.filter = function (...args) {
    const caller = new Error().stack.split('\\n')[2];
    if (!seen.has(caller)) appendFileSync(__dirname + '/frames.txt', caller + '\\n');
    seen.add(caller);
    return filter.apply(this, args);
  };`;

test.before(() => {
  project = new PackedProject();
  project.write('recorder.cjs', RECORDER);
  project.write('store.cjs', "require('raftkv-tui/test').startRedis().then(server => server.stop());");
});
test.after(() => project.remove());

test('real frames of the programs and of their threads name the line of the call', async () => {
  const cluster = ['--nodes', '3', '--port', String(await freePorts(10))];
  const runs = [[`${HOME}/dist/tui/main.js`, ...cluster, '--exec', 'put city Lisbon'], ['store.cjs']];
  for (const args of runs) {
    const { status, text } = project.node('.', args, '--require ./recorder.cjs');
    assert.is(status, 0, text);
  }
  const frames = readFileSync(project.at('frames.txt'), 'utf8')
    .split('\n')
    .filter(frame => frame.replaceAll('\\', '/').includes(`${HOME}/dist/`));
  for (const bundle of ['program/', 'threads/breakable-node-', 'threads/runtime-', 'threads/test-store-'])
    assert.match(frames.join('\n'), `dist/${bundle}`);
  for (const frame of frames.map(sourceStack).filter(frame => !/[ (]node_modules\//.test(frame)))
    assert.match(sourceLineOf(frame), '.filter', frame);
});

test('every built file has its map, and the maps add at most a third', () => {
  const dist = project.at(`${HOME}/dist`);
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' });
  const code = files.filter(file => /^(?!page).*\.c?js$/.test(file));
  const [program, maps] = ['', '.map'].map(ending =>
    Buffer.concat(code.map(file => readFileSync(join(dist, file + ending)))),
  ) as [Buffer, Buffer];
  assert.ok(3 * maps.length <= program.length, 'unpacked');
  assert.ok(3 * gzipSync(maps).length <= gzipSync(program).length, 'packed');
});

test('deploy copies the maps to the hosts', () => {
  const { files } = collectProgram();
  const code = [...files.keys()].filter(file => /^dist\/(?!page).*\.c?js$/.test(file));
  assert.ok(code.includes('dist/src/cli/main.js'));
  for (const file of code) assert.ok(files.has(`${file}.map`), file);
});

test.run();
