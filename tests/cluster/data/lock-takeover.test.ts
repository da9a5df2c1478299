/** Tests the rules of the lock that hold on every system, including Windows. `directory-lock.test.ts` needs Linux. */
import * as assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DirectoryLock } from '../../../src/cluster/data/directory-lock.ts';

const test = suite('the lock of a data directory after a crash');
const MODULE = new URL('../../../src/cluster/data/directory-lock.ts', import.meta.url).href;

const holderScript = (directory: string): string => `import { DirectoryLock } from ${JSON.stringify(MODULE)};
  await DirectoryLock.acquire(${JSON.stringify(directory)});
  console.log('held');
  setInterval(() => {}, 1000);`;

/** Makes the lock name another process, as if the system had given that process the owner's id. */
function reuseId(file: string, pid: number): void {
  const content = lstatSync(file).isSymbolicLink() ? readlinkSync(file) : readFileSync(file, 'utf8');
  rmSync(file);
  writeFileSync(file, JSON.stringify({ ...JSON.parse(content), pid }));
}

test('a live owner keeps the lock, and a killed owner loses it although another process has its id', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'raftkv-lock-'));
  const owner = spawn(process.execPath, ['--input-type=module', '-e', holderScript(directory)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(owner, 'close');
  try {
    await Promise.race([once(owner.stdout, 'data'), ended]);
    await assert.rejects(DirectoryLock.acquire(directory), { code: 'directory-locked', pid: owner.pid });
    owner.kill('SIGKILL');
    await ended;
    reuseId(join(directory, 'lock'), process.pid);
    (await DirectoryLock.acquire(directory)).release();
    assert.deepEqual(readdirSync(directory), []);
  } finally {
    owner.kill('SIGKILL');
    await ended;
    rmSync(directory, { recursive: true });
  }
});

test.run();
