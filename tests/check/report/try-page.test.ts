import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { tryPage } from '../../../src/check/report/try-page.js';

test('the page of a program shows findings with their calls, beside the faults on one time line', () => {
  const call = { node: 0, connection: 4, command: 'LPUSH jobs <a>', outcome: 'done' };
  const page = tryPage({
    ok: false,
    failure: 'LPUSH came again',
    command: 'node worker.mjs',
    nodes: 3,
    runs: 7,
    seed: 12,
    exitCode: 0,
    lastedMs: 2_000,
    calls: 41,
    findings: [
      {
        kind: 'sent-twice',
        level: 'wrong',
        text: 'LPUSH came again',
        remedy: 'Remember the id',
        atMs: 500,
        calls: [
          { ...call, atMs: 500, told: null, life: ['It is entry 14 of the log; n<2> led.'] },
          { ...call, atMs: 560, told: '(integer) 2', life: [] },
        ],
      },
    ],
    faults: [{ kind: 'drop', line: 'clients break before reply of next lpush', fromMs: 500, toMs: 500 }],
    timeline: null,
    script: 'clients break before reply of next lpush',
    repeat: 'raftkv try --script try-12.chaos -- node worker.mjs',
    circumstances: {
      startedAt: '2026-12-18T12:00:00.000Z',
      version: '0.1.0',
      machine: 'a machine',
      settings: {},
    },
  });
  for (const part of [
    '<h3>sent twice</h3><p>LPUSH came again.</p>',
    '<details><summary>LPUSH jobs &lt;a&gt;</summary><p>It is entry 14 of the log; n&lt;2&gt; led.</p></details>',
    '<td>LPUSH jobs &lt;a&gt;</td>',
    '0.560 s',
    '1 faults over time',
    '1 findings over time',
    'run 7, seed 12',
    'raftkv try --script try-12.chaos',
  ]) {
    assert.ok(page.includes(part), part);
  }
});

test.run();
