import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { judgeHistoryFile } from '../../src/harness/check-file.ts';
import { formatOperation, type Operation } from '../../src/harness/history/history.ts';
import { runNote } from '../../src/harness/history/run-notes.ts';

test('a slow check still notices a cut history after Ctrl-C', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-cut-'));
  const path = join(folder, 'history.jsonl');
  const read: Operation = { client: 1, op: 'get', key: 'a', output: 'x', ok: true, callNs: 1, returnNs: 2 };
  writeFileSync(path, [runNote('begin', []), read].map(each => `${formatOperation(each)}\n`).join(''));
  const now = performance.now.bind(performance);
  let nowMs = now();
  performance.now = () => {
    nowMs += 1_000;
    return nowMs;
  };
  try {
    const { isCutOff } = await judgeHistoryFile(path, { isInThisThread: true, signal: AbortSignal.abort() });
    assert.is(isCutOff, true);
  } finally {
    performance.now = now;
    rmSync(folder, { recursive: true });
  }
});

test.run();
