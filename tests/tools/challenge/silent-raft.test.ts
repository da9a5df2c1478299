/** Tests scripts on programs that log no Raft state. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnCluster, type ScriptOutcome } from '../../../src/cluster/chaos/script/run-on-cluster.ts';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { electionStages } from '../../../src/explain/view/election-stages.ts';
import { beginRecording, readRecording } from '../../../src/explain/view/record-election.ts';
import { startOwnNodes } from '../../../tools/challenge/start-own-nodes.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { hasProgram } from '../../helpers/serve.ts';
import { writeRaft } from './scenes/planted-bugs.ts';

const test = suite('programs without a logged state');
const run = hasProgram('python3') ? test : test.skip;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-silent-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const PROXY = `node ${join(import.meta.dirname, '../../helpers/own-node.ts')}`;
const LOGS = ['        self.apply()\n', '        self.apply()\n        self.tell()\n'] as const;
const STATE_LINE = 'print("raft", json.dumps(state), file=sys.stderr, flush=True)';
const PLAIN_LINES = [STATE_LINE, 'print(state["role"], state["term"], file=sys.stderr, flush=True)'] as const;
const NO_FORWARDING = ['elif self.leader:', 'elif False:'] as const;

async function withNodes(program: string, work: (cluster: Cluster) => Promise<void>): Promise<void> {
  const config = { rpcTimeoutMs: 5_000 };
  const { cluster } = await startOwnNodes({ program, nodes: 3, config });
  try {
    await work(cluster);
  } finally {
    await cluster.stop();
  }
}

const play = (cluster: Cluster, ...lines: readonly string[]): Promise<ScriptOutcome> =>
  runOnCluster(cluster, { path: '', script: parseScript(lines.join('\n')) }, {});

async function passes(cluster: Cluster, ...lines: readonly string[]): Promise<ScriptOutcome> {
  const outcome = await play(cluster, ...lines);
  assert.is(outcome.verdict, 'PASS', outcome.failure?.result.text);
  return outcome;
}

const WITHIN = `within ${HANG_MS}ms`;

run('a failover script passes on a Raft that neither logs its state nor forwards', () =>
  withNodes(writeRaft(folder, 'silent', 'plain', [LOGS, PLAIN_LINES, NO_FORWARDING]), async cluster => {
    const { status } = await passes(
      cluster,
      ...['put city Lisbon', 'let old = leader', 'let first = term', 'isolate leader'],
      ...[
        `expect leader is not $old ${WITHIN}`,
        'expect term > $first',
        `expect value of city is Lisbon ${WITHIN}`,
      ],
    );
    assert.is(status.leaderSource, 'inferred');
    const { inferred, raft } = status.nodes[status.leader ?? -1] ?? {};
    assert.is(raft, null);
    assert.ok(
      ((await cluster.debug('lines', status.leader ?? -1)) as string[]).includes(`leader ${inferred?.term}`),
    );
    for (const line of ['expect commit > 0', 'expect converged'])
      assert.is((await play(cluster, line)).verdict, 'UNDECIDED', line);
  }),
);

for (const [name, changes] of [
  ['silent', [LOGS, PLAIN_LINES]],
  ['logging', []],
] as const) {
  run(`the replay of a ${name} Raft has what its messages prove, and no count`, () =>
    withNodes(writeRaft(folder, `replayed-${name}`, 'plain', changes), async cluster => {
      const execute = (line: string) => cluster.execute(line);
      await passes(cluster, `wait until leader ${WITHIN}`, 'put a 1');
      const id = await beginRecording(execute, 'lesson');
      const { status } = await passes(cluster, 'kill leader', `wait until leader ${WITHIN}`, 'put a 2');
      const record = await readRecording(execute, id ?? 0);
      const stages = record === null ? [] : electionStages(record);
      const { leader, term } = status;
      const story = [
        `n${leader} starts term ${term}`,
        `n\\d votes for n${leader} in term ${term}`,
        `n${leader} leads in term ${term}`,
        `n\\d follows n${leader}`,
      ];
      assert.match(stages.map(({ text }) => text).join('\n'), new RegExp(story.join('[^]*')));
      assert.ok(stages.every(({ text }) => text.endsWith('(inferred)')));
      assert.ok(
        stages.every(({ parts }) =>
          [...parts.values()].every(part => !('votes' in part) || part.votes === 0),
        ),
      );
    }),
  );
}

run('a first line that names a role, a node or a client waits for the election', async () => {
  const silent = writeRaft(folder, 'silent', 'plain');
  for (const line of ['kill leader', 'via 1 put a 1'])
    await withNodes(silent, async cluster => void (await passes(cluster, line)));
  await withNodes(silent, async cluster => {
    const { status } = await passes(cluster, 'pause follower');
    assert.is(status.leaderSource, 'inferred');
  });
  const onlyLast = ['ELECTION = (0.5, 1.0)', 'ELECTION = (1, 2)'] as const;
  const lastLeads = [
    '    def campaign(self):\n',
    '    def campaign(self):\n        if self.me != "n2":\n            return self.wait()\n',
  ] as const;
  await withNodes(
    writeRaft(folder, 'last leads', 'plain', [NO_FORWARDING, onlyLast, lastLeads]),
    async cluster => void (await passes(cluster, 'as ann put a 1')),
  );
});

run('each shape of a partition is built around the inferred leader', () =>
  withNodes(writeRaft(folder, 'silent', 'plain'), async cluster => {
    const sizes = { leader: 1, minority: 1, majority: 2, 1: 1 };
    for (const [shape, size] of Object.entries(sizes)) {
      const { leader } = (await passes(cluster, 'heal', `wait until leader ${WITHIN}`)).status;
      const { text } = await cluster.execute(`partition ${shape}`);
      const inside = /: ([\d,]+) \|/.exec(text)?.[1]?.split(',').map(Number) ?? [];
      assert.equal([inside.includes(leader ?? -1), inside.length], [true, size], `${shape}: ${text}`);
    }
  }),
);

run('a line that expects no leader does not wait until there is one', () => {
  const request = '    def request(self, client, body):\n';
  const electsOnRequest = [
    ['ELECTION = (0.5, 1.0)', 'ELECTION = (9999, 9999)'],
    [request, `${request}        if self.me == "n0" and self.term == 0:\n            self.campaign()\n`],
  ] as const;
  return withNodes(writeRaft(folder, 'lazy', 'plain', electsOnRequest), async cluster => {
    const early = ['expect no leader', 'expect node 0 is not leader'].map(line => play(cluster, line));
    await passes(cluster, 'wait 200ms', 'as ann start put a 1', `expect leader is 0 ${WITHIN}`);
    for (const { verdict } of await Promise.all(early)) assert.is(verdict, 'UNDECIDED');
  });
});

run('a started call that comes before the first election is executed after it', () =>
  withNodes(writeRaft(folder, 'silent', 'plain'), async cluster => {
    await passes(cluster, 'as ann start put a 1', `expect value of a is 1 ${WITHIN}`);
  }),
);

const SLOW_ELECTION = ['ELECTION = (0.5, 1.0)', 'ELECTION = (2.0, 3.0)'] as const;
const REFUSAL = 'self.send(client, "error", in_reply_to=body["msg_id"], code=11, text="there is no leader")';

run('a Raft that ignores a command before its first election does not fail', async () => {
  const ignoring = writeRaft(folder, 'ignoring', 'plain', [SLOW_ELECTION, [REFUSAL, 'pass']]);
  for (const line of ['put a 1', 'get a'])
    await withNodes(ignoring, async cluster => void (await passes(cluster, line)));
});

run('an ignored command is repeated under a fault, also if the election comes after its timeout', () => {
  const late = ['ELECTION = (0.5, 1.0)', 'ELECTION = (6.0, 8.0)'] as const;
  return withNodes(
    writeRaft(folder, 'late', 'plain', [late, [REFUSAL, 'pass']]),
    async cluster => void (await passes(cluster, 'kill 2', 'put a 1')),
  );
});

run('a Raft that executes an early write after its repetition is not accused', () => {
  const request = '    def request(self, client, body):\n';
  const releases = `    early = []
${request}        while self.leader and body["key"] == "release" and self.early:
            self.request(*self.early.pop())
`;
  const changes = [
    SLOW_ELECTION,
    [REFUSAL, 'self.early.append((client, body))'],
    [request, releases],
  ] as const;
  return withNodes(writeRaft(folder, 'queueing', 'plain', changes), async cluster => {
    const { verdict, failure } = await play(
      cluster,
      ...['via 0 put a 1', 'put a 2', 'via 0 get release', 'get a', 'expect linearizable'],
      'expect value of a is 2',
    );
    assert.is(verdict, 'UNDECIDED', failure?.result.text);
    assert.match(failure?.result.text ?? '', /seen: a is 1, .* `wait until leader`/);
  });
});

run('a logged state outranks the messages', () => {
  const alwaysFollower = [
    STATE_LINE,
    `state["role"], state["leader"] = "follower", None; ${STATE_LINE}`,
  ] as const;
  return withNodes(writeRaft(folder, 'modest', 'plain', [LOGS, alwaysFollower]), async cluster => {
    const { status } = await passes(cluster, `expect value of x is missing ${WITHIN}`);
    assert.equal([status.leader, status.leaderSource], [null, undefined]);
    assert.ok(status.nodes.every(({ inferred }) => inferred === undefined));
  });
});

/** Replaces the Raft by a store whose nodes log each write to `a`, and answer it with the error code at their place in the list. */
const answering = (codes: string): string =>
  writeRaft(folder, 'answering', 'plain', [
    ['ELECTION = (0.5, 1.0)', 'ELECTION = (9999, 9999)'],
    [
      '    def request(self, client, body):\n',
      `    def request(self, client, body):
        code = ${codes}[int(self.me[1])] if body["key"] == "a" else 0
        print(body["type"], body["key"], file=sys.stderr, flush=True)
        if code is not None:
            self.send(client, "error" if code else "write_ok", in_reply_to=body["msg_id"], code=code)
        return
`,
    ],
  ]);

for (const [name, codes, verdict, writes] of [
  ['a request that a node has not executed goes to the next node', '[11, 14, 0]', 'PASS', [1, 1, 1]],
  ['a request with an indefinite error is never sent again', '[11, 13, 0]', 'FAIL', [1, 1, 0]],
  ['a request without a reply is never sent again', '[None, 0, 0]', 'FAIL', [1, 0, 0]],
] as const)
  run(name, () =>
    withNodes(answering(codes), async cluster => {
      assert.is((await play(cluster, 'put a 1')).verdict, verdict);
      const logs = await Promise.all(
        [0, 1, 2].map(node => cluster.debug('lines', node) as Promise<string[]>),
      );
      assert.equal(
        logs.map(lines => lines.filter(line => line === 'write a').length),
        writes,
      );
    }),
  );

run('a started call leaves during its fault, and the nodes get nothing but the calls of the script', () =>
  withNodes(answering('[None, 0, 0]'), async cluster => {
    await passes(cluster, 'isolate 0', 'as ann via 0 start put a 1');
    const linesOf = (node: number) => cluster.debug('lines', node) as Promise<string[]>;
    while ((await linesOf(0)).length === 0) await sleep(20);
    assert.equal(await Promise.all([0, 1, 2].map(linesOf)), [['write a'], [], []]);
  }),
);

test('a store that is no Raft gets no leader, and a line about its leader is undecided', () =>
  withNodes(PROXY, async cluster => {
    await passes(cluster, 'put a 1', 'via 1 put a 2', 'via 2 get a', 'expect value of a is 2');
    const lines = [
      'let old = leader',
      'expect no leader',
      'expect leader within 50ms',
      'wait until leader within 50ms',
    ];
    const faults = ['partition leader', 'partition minority', 'partition majority', 'kill follower'];
    for (const line of [...lines, ...faults, 'expect no leader for 50ms', 'let before = term']) {
      const { verdict, failure, status } = await play(cluster, line);
      assert.equal([verdict, status.leader], ['UNDECIDED', null], line);
      assert.match(failure?.result.text ?? '', 'raft {"role": "leader"');
    }
  }));

test.run();
