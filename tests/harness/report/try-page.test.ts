import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { tryPage } from '../../../src/harness/report/try-page.ts';

test('the page draws the calls of a finding as a sequence diagram with source lines, and has no roles and no matrix', () => {
  const call = { command: 'LPUSH jobs <a>', outcome: 'done', source: 'lib/<mail>.js:14' };
  const page = tryPage({
    ok: false,
    failure: 'LPUSH came again',
    doubt: null,
    grid: null,
    command: 'node worker.mjs',
    runs: 7,
    seed: 12,
    elapsedMs: 2_000,
    findings: [
      {
        title: 'a retry took effect twice',
        status: 'fail',
        text: 'LPUSH came again',
        remedy: 'Remember the id',
        calls: [
          { ...call, connection: 5, atMs: 560, told: '(integer) 2', life: [] },
          { ...call, connection: 4, atMs: 500, told: null, life: ['It is entry 14 of the log; n<2> led.'] },
        ],
        faults: ['clients break before reply of next lpush'],
        script: 'try-12.chaos',
        accept: 'sent-twice:lpush:jobs',
      },
    ],
    passedOn: [{ site: 'GET <title>', source: null }],
    output: '',
    repeat: 'raftkv try --script try-12.chaos -- node worker.mjs',
    circumstances: {
      startedAt: '2026-12-18T12:00:00.000Z',
      version: '0.1.0',
      machine: 'a machine',
      settings: {},
    },
  });
  const parts = [
    '<h3>a retry took effect twice</h3><p>LPUSH came again.</p>',
    '<b>connection 4</b>',
    '<b>Redis</b>',
    '<b>connection 5</b>',
    '<code>LPUSH jobs &lt;a&gt;</code> <span class="soft">0.500 s, lib/&lt;mail&gt;.js:14</span>',
    '<p>It is entry 14 of the log; n&lt;2&gt; led.</p>',
    'executed, but the reply is lost',
    '0.560 s',
    '(integer) 2',
    '--accept sent-twice:lpush:jobs',
    '<td>GET &lt;title&gt;</td>',
    'raftkv try --script try-12.chaos',
  ];
  let from = 0;
  for (const part of parts) {
    from = page.indexOf(part, from);
    assert.is.not(from, -1, part);
  }
  assert.not.match(page, /<h[23][^>]*>(Roles|Matrix)</);
});

test.run();
