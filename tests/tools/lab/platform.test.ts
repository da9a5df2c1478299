/** Tests that the build rejects code that would fail in the lab, and that the lab's code runs without the newest built-ins. */
import { rejects } from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInNewContext } from 'node:vm';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';

const test = suite('the platform of the lab');
const { bundleForLab } = await import(pathToFileURL(shippedFile('scripts/bundle-lab.js')).href);

/** Bundles a page that imports a module with this code. */
async function bundled(code: string): Promise<string> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-lab-platform-'));
  writeFileSync(join(folder.path, 'page.ts'), "import './inner.ts';");
  writeFileSync(join(folder.path, 'inner.ts'), code);
  return (await bundleForLab(join(folder.path, 'page.ts'), { logLevel: 'silent' })).text;
}

const REJECTED = {
  'process.threadCpuUsage();': /inner\.ts uses process\.threadCpuUsage/,
  'const { pid } = process; report(pid);': /inner\.ts uses process/,
  'report(import.meta.url);': /inner\.ts uses import\.meta/,
  "import { statSync } from 'node:fs'; statSync('.');": /inner\.ts.*a browser has no node:fs/,
  "import { cpus } from 'node:os'; cpus();": /inner\.ts.*"cpus"/,
  "import * as os from 'node:os'; os.cpus();": /inner\.ts.*"cpus"/,
  'report(Error.isError(1));': /uses Error\.isError, which some supported browsers lack/,
};

for (const [code, message] of Object.entries(REJECTED))
  test(`the build rejects: ${code}`, () => rejects(bundled(code), { message }));

test('a variable with the name process is no use of Node.js', async () => {
  assert.match(await bundled('for (const process of nodes) process.kill();'), '.kill()');
});

test('getOrInsert and using work in a browser that lacks them', async () => {
  const script = await bundled(`
    const lists = new Map();
    {
      using _last = { [Symbol.dispose]: () => lists.getOrInsert('a', []).push(2) };
      lists.getOrInsertComputed('a', () => []).push(1);
    }
    report(String(lists.get('a')));`);
  const older =
    'delete Map.prototype.getOrInsert; delete Map.prototype.getOrInsertComputed; Symbol = { for: Symbol.for };';
  const reported: string[] = [];
  runInNewContext(older + script, { report: (text: string) => reported.push(text) });
  assert.equal(reported, ['1,2']);
});

test.run();
