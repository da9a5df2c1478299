/** Tests that any `tar` can create the archives, including that of BusyBox, and that they contain every file name. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packProgram } from '../../../src/ops/deploy/pack.ts';

const test = suite('archives for hosts');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-pack-'));
const path = process.env.PATH;
test.after(() => {
  process.env.PATH = path;
  rmSync(folder, { recursive: true, force: true });
});

const FILES = ['package.json', 'dist/src/cli/main.js', 'dist/a name with\nlines', '-dash'];

async function holdsAll(name: string): Promise<void> {
  const unpacked = join(folder, name);
  const files = new Map(FILES.map(file => [file, Buffer.from(`text of ${file}`)]));
  const archive = join(folder, `${name}.tar.gz`);
  writeFileSync(archive, await packProgram({ files, entry: '', name: '' }));
  mkdirSync(unpacked);
  assert.is(spawnSync('tar', ['-xzof', archive, '-C', unpacked]).status, 0);
  for (const file of FILES) assert.is(readFileSync(join(unpacked, file), 'utf8'), `text of ${file}`);
}

test('with the tar of this machine', () => holdsAll('usual'));

const busybox = spawnSync('busybox', ['tar', '--help']).status === 0 ? test : test.skip;
if (busybox === test.skip) process.stdout.write('skipped: needs busybox\n');
busybox('with that of BusyBox', async () => {
  const programs = join(folder, 'bin');
  mkdirSync(programs);
  const [place = ''] = spawnSync('sh', ['-c', 'command -v busybox']).stdout.toString().split('\n');
  for (const name of ['tar', 'gzip', 'gunzip']) symlinkSync(place, join(programs, name));
  process.env.PATH = `${programs}:${path}`;
  await holdsAll('small');
});

test.run();
