/** Tests that the logs of programs that ran elsewhere can be converted to a page that plays them. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { traceOfLog } from '../../../tools/challenge/trace-of-log.ts';
import { RAFTKV } from '../../helpers/serve.ts';

const test = suite('logs as traces');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-log-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const LOG = `=== RUN   TestInitialElection3A
Test (3A): initial election ...
2024/05/01 10:00:00.250000 raft {"node": 1, "role": "candidate", "term": 1, "vote": 1}
2024/05/01 10:00:00.255000 raft {"node": 0, "role": "follower", "term": 1, "vote": 1}
2024/05/01 10:00:00.260000 raft {"node": 1, "role": "leader", "term": 1, "log": [1], "commit": 0}
something else {"node": 7}
2024/05/01 10:00:00.300000 raft {"node": 2, "role": "follower", "term": 1, "vote": -1, "log": [1]}
2024/05/01 10:00:00.301000 S0 heard of term 2
--- FAIL: TestInitialElection3A (3.05s)
`;

test('states, times, tests and results are there', () => {
  const events = (traceOfLog(LOG) ?? '')
    .trim()
    .split('\n')
    .map(
      line =>
        JSON.parse(line) as {
          readonly t: number;
          readonly node: number;
          readonly ev: string;
          readonly text?: string;
          readonly line?: string;
        },
    );
  const has = (node: number, ev: string) => events.filter(event => event.node === node && event.ev === ev);
  assert.is(has(2, 'start').length, 1);
  assert.is(has(3, 'start').length, 0);
  const [leader] = has(1, 'leader');
  const [vote] = has(1, 'vote');
  assert.is((leader?.t ?? 0) - (vote?.t ?? 0), 10_000_000);
  assert.is(has(2, 'vote').length, 0);
  assert.equal(
    has(-1, 'caption').map(({ text }) => text),
    ['TestInitialElection3A', 'Test (3A): initial election'],
  );
  assert.match(has(1, 'log')[0]?.line ?? '', 'candidate');
  assert.is(has(0, 'log').at(-1)?.line, '2024/05/01 10:00:00.301000 S0 heard of term 2');
  assert.is(has(-1, 'log')[0]?.line, 'something else {"node": 7}');
  assert.match(has(-1, 'verdict')[0]?.text ?? '', /^FAIL TestInitialElection3A/);
});

test('a log without states is no trace', () => {
  assert.is(traceOfLog('PASS\nraft {"role": "leader"}\n'), null);
});

test('go test | raftkv replay - --html FILE writes the page', () => {
  const html = join(folder, 'page.html');
  const { status, stderr } = spawnSync('node', [RAFTKV, 'replay', '-', '--html', html], {
    encoding: 'utf8',
    input: LOG,
  });
  assert.is(status, 0, stderr);
  assert.match(readFileSync(html, 'utf8'), /TestInitialElection3A/);
});

test('a log of 200,000 states is read', () => {
  const line = '10:00:00.250000 raft {"node": 2, "role": "follower", "term": 1}\n';
  const events = (traceOfLog(line.repeat(200_000)) ?? '').trim().split('\n');
  assert.is(events.filter(event => event.includes('"ev":"start"')).length, 3);
});

test.run();
