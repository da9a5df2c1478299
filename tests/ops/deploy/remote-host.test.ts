/** Tests the answers of a script. A script takes the place of ssh, and runs the shell here with a limit on its processor time. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RemoteHost } from '../../../src/ops/deploy/remote-host.ts';

const host = new RemoteHost('127.0.0.1', {
  user: null,
  identity: null,
  port: null,
  knownHosts: null,
  acceptNewHostKeys: false,
  sshConfig: null,
  options: [],
});

async function answersTo(text: string): Promise<readonly string[] | undefined> {
  const { PATH = '' } = process.env;
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  writeFileSync(join(folder, 'ssh'), '#!/bin/sh\nulimit -t 5\nexec sh\n', { mode: 0o700 });
  process.env.PATH = `${folder}:${PATH}`;
  try {
    return (await host.run('main() { say text "$text"; }', { text })).get('text');
  } finally {
    process.env.PATH = PATH;
    rmSync(folder, { recursive: true });
  }
}

test('each line of a text is one answer', async () => {
  for (const text of ['', 'one', 'one\n', '\none\n\n* %s \\n'])
    assert.equal(await answersTo(text), text.split('\n'));
});

test('an answer may be as long as a bundle of authorities', async () => {
  const text = '2d'.repeat(250_000);
  assert.ok((await answersTo(text))?.[0] === text);
});

test.run();
