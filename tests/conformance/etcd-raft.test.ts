/** Tests that the conformance run reads clones as they are, and reports every difference. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../helpers/hang-limit.ts';

const runner = suite('conformance runner');

const GOOD_TRACE = `add-nodes 1 voters=(1) index=3
----
INFO 1 became follower at term 0

campaign 1
----
ok

# What the core logs is not compared.
raft-state
----
1: StateCandidate (Voter) Term:1 Lead:0
`;
const QUORUM =
  'committed cfg=(1,2,3) idx=(7,_,5)\n----\n       idx\nxx>      7    (id=1)\n?        0    (id=2)\nx>       5    (id=3)\n5\n';
const CONF_CHANGE =
  "leave-joint\n----\ncan't leave a non-joint config\n\nsimple\nv1\n----\nvoters=(1)\n1: StateProbe match=0 next=1\n";

function withCorpus(files: Readonly<Record<string, string>>, check: (folder: string) => void): void {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'conformance-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(folder.path, name, '..'), { recursive: true });
    writeFileSync(join(folder.path, name), text);
  }
  check(folder.path);
}

function run(...args: readonly string[]) {
  const main = fileURLToPath(new URL('./main.ts', import.meta.url));
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...args], {
    encoding: 'utf8',
    timeout: HANG_MS,
  });
  return { status, stdout, stderr };
}

runner('a folder that is right passes, case by case', () => {
  const files = {
    'interaction/a.txt': GOOD_TRACE,
    'quorum/b.txt': QUORUM,
    'confchange/c.txt': CONF_CHANGE,
  };
  withCorpus(files, folder => {
    const { status, stdout } = run(folder);
    assert.is(stdout.trimEnd().split('\n').at(-1), '6 passed, 0 failed, 0 skipped');
    assert.is(status, 0);
  });
});

runner('clones of etcd-io/raft and porcupine are read as they are', () => {
  const write = ':invoke :write 1\nINFO jepsen.util - 0 :ok :write 1';
  const files = {
    'raft/testdata/a.txt': GOOD_TRACE,
    'raft/quorum/testdata/b.txt': QUORUM,
    'raft/confchange/testdata/c.txt': CONF_CHANGE,
    'porcupine/porcupine_test.go': '\tcheckJepsen(t, 0, true)\n\tcheckJepsen(t, 1, false)\n',
    'porcupine/test_data/jepsen/etcd_000.log': `INFO jepsen.util - 0 ${write}\n`,
    'porcupine/test_data/jepsen/etcd_001.log': `INFO jepsen.util - 0 ${write}\n`,
    'porcupine/test_data/jepsen/etcd_002.log': '',
  };
  withCorpus(files, folder => {
    const { status, stdout } = run(folder);
    assert.match(stdout, /FAIL \S+etcd_001\.log/);
    assert.equal([status, stdout.trimEnd().split('\n').at(-1)], [1, '7 passed, 1 failed, 1 skipped']);
  });
});

runner('a run without cases fails', () => {
  withCorpus({ 'testdata/README.md': '' }, folder => assert.is(run(folder).status, 1));
  assert.is(run().status, 2);
});

const planted: readonly [kind: string, text: string, right: string, wrong: string, line: number][] = [
  ['interaction', GOOD_TRACE, 'Lead:0', 'Lead:1', 10],
  ['interaction', GOOD_TRACE, 'ok\n', 'not ok\n', 5],
  ['interaction', GOOD_TRACE, 'Term:1 Lead:0\n', 'Term:1 Lead:0\n2: more\n', 10],
  ['quorum', QUORUM, '(id=3)\n5', '(id=3)\n7', 1],
  ['quorum', QUORUM, 'xx>', 'x> ', 1],
  ['confchange', CONF_CHANGE, 'next=1', 'next=2', 5],
];

for (const [kind, text, right, wrong, line] of planted) {
  runner(`a wrong line (${JSON.stringify(wrong)}) in ${kind} fails with file, line and both texts`, () => {
    assert.ok(text.includes(right));
    withCorpus({ [`${kind}/planted.txt`]: text.replace(right, wrong) }, folder => {
      const { status, stdout } = run(folder);
      assert.is(status, 1);
      assert.match(stdout, `FAIL ${join(folder, kind, 'planted.txt')}:${line}: `);
      assert.match(stdout, /expected: .*\n {2}actual: {3}/);
      assert.match(stdout, /\n\d+ passed, 1 failed, 0 skipped\n$/);
    });
  });
}

runner('a file that breaks the format fails', () => {
  withCorpus({ 'interaction/broken.txt': 'campaign 1\n' }, folder => {
    const { status, stdout } = run(folder);
    assert.is(status, 1);
    assert.match(stdout, 'not readable as a test file');
  });
});

runner('a trace that the core cannot follow fails and does not stop the others', () => {
  const files = { 'interaction/a.txt': 'campaign 7\n----\nok\n', 'interaction/b.txt': GOOD_TRACE };
  withCorpus(files, folder => {
    const { status, stdout } = run(folder);
    assert.is(status, 1);
    assert.match(stdout, 'stopped: Error: there is no node 7');
    assert.match(stdout, '3 passed, 1 failed, 0 skipped');
  });
});

for (const name of ['missing', '.']) {
  runner(`a folder that is ${name === '.' ? 'of no known layout' : 'not there'} is bad usage`, () => {
    withCorpus({ 'other/x.txt': '' }, folder => {
      const { status, stderr } = run(join(folder, name));
      assert.is(status, 2);
      assert.match(stderr, /^Invalid operation\n/);
    });
  });
}

runner.run();
