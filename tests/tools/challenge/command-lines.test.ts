/** Tests the command lines of Maelstrom's tutorial, repeated runs, and `grade` with the challenge raft. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { hasProgram, RAFTKV } from '../../helpers/serve.ts';
import { RAFT_PY } from './scenes/planted-bugs.ts';

const test = suite('command lines for own nodes');
const run = hasProgram('python3') ? test : test.skip;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-lines-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const raftkv = (line: string) =>
  spawnSync('node', [RAFTKV, ...line.split(' ')], { cwd: folder, encoding: 'utf8' });
const read = (path: string): string => readFileSync(join(folder, path), 'utf8');

/** Echoes. If it is given a file that does not exist, it creates the file and echoes wrongly. */
writeFileSync(
  join(folder, 'echo.py'),
  `import json, os, sys
is_wrong = len(sys.argv) > 1 and not os.path.exists(sys.argv[1])
if is_wrong:
    open(sys.argv[1], "w").close()
print("hello", file=sys.stderr, flush=True)
for line in sys.stdin:
    got = json.loads(line)
    body = {"type": got["body"]["type"] + "_ok", "in_reply_to": got["body"]["msg_id"], "echo": is_wrong or got["body"].get("echo")}
    print(json.dumps({"src": got["dest"], "dest": got["src"], "body": body}), flush=True)
`,
);

const ECHO = 'test -w echo --start-timeout 60 --nodes n1 --time-limit 2 --bin echo.py';

run('--nodes and --rate 0 are accepted, and each node has its log file', () => {
  assert.match(raftkv(`${ECHO} --rate 0`).stdout, /1 node of.*\n0 calls.*UNDECIDED: no requests/s);
  assert.is(read('store/latest/node-logs/n0.log'), 'hello\n');
});

run('a later run does not overwrite the report of a failed one', () => {
  assert.is(raftkv(`${ECHO} ${join(folder, 'once')} --rate 50 --test-count 2 --report runs`).status, 1);
  assert.match(read('runs/summary.json'), 'FAIL: changed');
  assert.not.match(read('runs/run-2/summary.json'), 'changed');
});

test('a refused option gets one line', () => {
  for (const line of ['test --bin x --logging-json', 'challenge raft --node x --rate 5']) {
    const { status, stderr } = raftkv(line);
    assert.is(status, 2);
    assert.match(stderr, /^Invalid operation: --(logging-json|rate): .*\n$/);
  }
});

run('grade finds a Raft in a subfolder, and has a column for the level', () => {
  mkdirSync(join(folder, 'class/ada/handin'), { recursive: true });
  copyFileSync(RAFT_PY, join(folder, 'class/ada/handin/raft.py'));
  raftkv('grade class --challenge raft --scene no-faults --start-timeout 60');
  assert.match(
    read('grades/grades.csv'),
    /"network"\r\n"ada",.*"handin\/raft\.py","(passed|not tested)"\r\n$/,
  );
});

test.run();
