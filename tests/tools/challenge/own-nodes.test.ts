/** Tests a cluster of programs that use Maelstrom's node protocol: their links, restarts, and the handling of faulty programs. */
import { rejects } from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { isAnswered } from '../../../tools/challenge/checkers/check-result.ts';
import type { Json } from '../../../tools/challenge/protocol/message.ts';
import { type OwnNodes, startOwnNodes } from '../../../tools/challenge/start-own-nodes.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { eventually } from '../../helpers/serve.ts';

const test = suite('own nodes');
const PROGRAM = join(import.meta.dirname, '../../helpers/own-node.ts');
const LIMIT_MS = 20_000;
const SCRIPT_STEPS = 50_000;
let nodes: OwnNodes;

const start = (beginning = ''): Promise<OwnNodes> =>
  startOwnNodes({
    config: { maxScriptSteps: SCRIPT_STEPS },
    program: `node ${PROGRAM} ${beginning}`,
    nodes: 3,
    startTimeoutMs: HANG_MS,
  });

async function ask(
  node: number,
  type: string,
  fields: Readonly<Record<string, Json>> = {},
  limitMs = LIMIT_MS,
) {
  const answer = await nodes.clients.request('c1', `n${node}`, { ...fields, type }, limitMs);
  return answer.kind === 'reply' ? answer.body : answer;
}

const eventsOf = ({ events }: ClusterStatus, node: number): string =>
  events
    .filter(event => event.node === node)
    .map(({ text }) => text)
    .join('\n');

async function holds(what: string, condition: () => Promise<boolean>): Promise<void> {
  await eventually(what, async () => ((await condition()) ? true : undefined));
}

const isTold = (node: number, text: string): Promise<void> =>
  holds(text, async () => eventsOf(await nodes.cluster.status(), node).includes(text));

const logs = (node: number, line: string): Promise<void> =>
  holds(line, async () => (await linesOf(node)).includes(line));

const linesOf = async (node: number): Promise<readonly string[]> =>
  (await nodes.cluster.status()).nodes[node]?.lines ?? [];

test.before(async () => {
  nodes = await start();
});
test.after(() => nodes.cluster.stop());

test('clients are answered, under ids of their own', async () => {
  const answer = await ask(0, 'echo', { echo: { deep: ['ä', 1.5] } });
  assert.is('type' in answer && answer.type, 'echo_ok');
  assert.equal('echo' in answer && answer.echo, { deep: ['ä', 1.5] });
});

test('a cut link loses what nodes send over it, in one direction', async () => {
  await nodes.cluster.setLink(0, 1, { drop: 1 });
  await ask(0, 'tell', { text: 'cut' });
  await logs(2, 'told cut');
  await ask(1, 'tell', { text: 'back' });
  await logs(0, 'told back');
  assert.not.ok((await linesOf(1)).includes('told cut'));
  await nodes.cluster.heal();
});

test('messages are filtered by the types that the program gives them', async () => {
  const { kind, text } = await nodes.cluster.execute('filter 0 * told');
  assert.is(kind, 'done', text);
  await ask(0, 'tell', { text: 'filtered' });
  await nodes.cluster.execute('filter 0 * told off');
  await ask(0, 'tell', { text: 'open' });
  await logs(1, 'told open');
  assert.not.ok((await linesOf(1)).includes('told filtered'));
});

test('the messages of a link are shown with what was in them', async () => {
  await nodes.cluster.debug('messages:1', 0);
  await ask(0, 'tell', { text: 'seen' });
  await holds('the message', async () => {
    const { messages } = (await nodes.cluster.debug('messages:1', 0)) as {
      readonly messages: readonly { readonly kind: string; readonly fields: { readonly body: string } }[];
    };
    return messages.some(({ kind, fields }) => kind === 'told' && fields.body.includes('"text":"seen"'));
  });
});

test('a killed node comes back as a new process that has its files', async () => {
  await ask(1, 'remember', { text: 'term 7' });
  await nodes.cluster.kill(1);
  assert.equal(await ask(1, 'echo'), { kind: 'error', code: 1, text: 'n1 is not running', isDefinite: true });
  await nodes.cluster.revive(1);
  const answer = await ask(1, 'recall');
  assert.is('text' in answer && answer.text, 'term 7');
});

test('a paused node answers once it is resumed', async () => {
  await nodes.cluster.pause(2);
  assert.equal(await ask(2, 'echo', {}, 100), { kind: 'nothing' });
  const late = ask(2, 'echo', { echo: 'late' });
  await nodes.cluster.resume(2);
  const answer = await late;
  assert.is('echo' in answer && answer.echo, 'late');
});

test('what a program tells of its consensus is in the status', async () => {
  const leader = { role: 'leader', term: 3, log: [1, 1, 3], commit: 2 };
  await ask(0, 'raft', { state: leader });
  for (const node of [1, 2])
    await ask(node, 'raft', { state: { role: 'follower', term: 3, vote: 'n0', log: [1, 1] } });
  // A node logs its state on one pipe and replies on another, so the reply can overtake the state.
  const status = await nodes.cluster.waitFor(
    ({ leader: led, nodes: all }) => led === 0 && all.every(({ raft }) => raft?.term === 3),
    PATIENTLY,
  );
  assert.is(status.term, 3);
  assert.is(status.commit, 2);
  assert.equal(
    status.nodes[0]?.raft?.progress.map(({ match }) => match),
    [2, 2],
  );
});

test('Redis clients read, write, and compare and set at the port of every node', async () => {
  const { nodes: all } = await nodes.cluster.status();
  const clients = await Promise.all(
    all.map(({ host, port }) => connect({ host, port, timeoutMs: LIMIT_MS })),
  );
  const run = async (node: number, ...command: readonly string[]): Promise<unknown> => {
    const outcome = await clients[node]?.execute(command);
    return outcome?.kind === 'ok' ? plain(outcome.reply) : outcome?.error.message;
  };
  assert.is(await run(0, 'GET', 'a'), null);
  assert.is(await run(0, 'INCR', 'hits'), 1);
  assert.is(await run(1, 'SET', 'hits', '9', 'NX'), null);
  assert.is(await run(1, 'SET', 'a', '5'), 'OK');
  assert.is(await run(2, 'GET', 'a'), '5');
  assert.is(await run(0, 'INCR', 'a'), 6);
  assert.is(await run(1, 'SET', 'a', 'ä', 'IFEQ', '6'), 'OK');
  assert.is(await run(2, 'SET', 'a', 'x', 'IFEQ', '6'), null);
  assert.is(await run(2, 'GET', 'a'), 'ä');
  assert.is(await run(2, 'WATCH', 'a'), 'OK');
  await run(1, 'SET', 'a', 'other');
  await run(2, 'MULTI');
  await run(2, 'SET', 'a', 'lost');
  assert.is(await run(2, 'EXEC'), null);
  const endless = String(await run(0, 'EVAL_RO', 'while true do end', '1', 'a'));
  assert.match(endless, `more than ${SCRIPT_STEPS} steps`);
  assert.match(String(await run(0, 'DEL', 'a')), /lin-kv cannot remove a key/);
  for (const client of clients) client.close();
});

test('a workload beside commands is judged when it stops, with all faults lifted', async () => {
  const run = async (line: string): Promise<string> => {
    const { kind, text } = await nodes.cluster.execute(line, 'script');
    return `${kind} ${text}`;
  };
  await ask(0, 'served', { reset: true });
  assert.match(await run('workload lin-kv clients 3 rate 100'), /^done 3 clients: lin-kv/);
  // A verdict needs ten answers of each kind, and each client may still wait for one.
  await holds('enough answers', async () => {
    const { served } = (await ask(0, 'served')) as { served?: Record<string, number> };
    return ['read', 'write', 'cas'].every(type => (served?.[type] ?? 0) >= 13);
  });
  assert.match(await run('isolate 1'), /^done/);
  assert.match(
    await run('workload stop'),
    /^failed the link .* loses messages: run heal and revive all first/,
  );
  await run('heal');
  assert.match(await run('workload stop'), /^done correct by the rules of lin-kv: \d+ calls acknowledged/);
  assert.match(await run('workload mystery'), /^failed expected one of echo, .*, found mystery/);
});

test('mistakes are named with the node, the line and what was expected; the others go on', async () => {
  await ask(0, 'garbage', {}, 1);
  await isTold(0, 'expected a message as one line of JSON');
  await ask(0, 'twice');
  await isTold(0, 'expected one answer to a request, found another: twice_ok');
  await ask(0, 'same-ids');
  await isTold(0, 'expected a msg_id of its own for each message, found 1');
  await ask(0, 'stranger');
  await isTold(0, 'expected src to be n0, found "server"');
  const refused = await ask(0, 'miscoded');
  assert.is('text' in refused && refused.text, 'no (expected the code to be a number, found "20")');
  await ask(0, 'long-line', {}, 20_000);
  await isTold(0, 'found one of 100000');
  assert.match(eventsOf(await nodes.cluster.status(), 0), /^line \d+: expected/m);
  const answer = await ask(1, 'echo', { echo: 'on' });
  assert.is('echo' in answer && answer.echo, 'on');
});

test('a node that floods or hangs does not keep the others from answering, and can be killed', async () => {
  await ask(0, 'flood', {}, 1);
  await isTold(0, 'lines a second, so it is slowed down');
  await ask(1, 'hang', {}, 1);
  const answer = await ask(2, 'echo', { echo: 'here' });
  assert.is('echo' in answer && answer.echo, 'here');
  for (const node of [0, 1]) {
    await nodes.cluster.kill(node);
    await nodes.cluster.revive(node);
  }
});

test('a node that ends by itself stays down, with its last words', async () => {
  await ask(2, 'die', {}, 1);
  const status = await nodes.cluster.waitFor(({ nodes: all }) => all[2]?.state === 'down', PATIENTLY);
  assert.match(status.nodes[2]?.lastError ?? '', /ended by itself \(exit code 1\): Error: out of luck/);
  await nodes.cluster.revive(2);
});

test('messages between nodes and with services take the latency, those with clients none', async () => {
  const proxy = join(import.meta.dirname, '../../helpers/servers/service-proxy.ts');
  const { cluster, clients } = await startOwnNodes({
    program: `node ${proxy}`,
    nodes: 2,
    latency: { meanMs: 300, distribution: 'constant' },
  });
  const tookMs = async (type: string): Promise<number> => {
    const startedAt = performance.now();
    const answer = await clients.request('c1', 'n0', { type, key: 1, value: 1 }, LIMIT_MS);
    assert.is(answer.kind, 'reply', type);
    return performance.now() - startedAt;
  };
  try {
    await holds('a reply without the latency', async () => (await tookMs('echo')) < 300);
    assert.ok((await tookMs('write')) >= 590);
    assert.ok((await tookMs('ping')) >= 590);
  } finally {
    await cluster.stop();
  }
});

test('judge passes no run without calls, and names the workloads for an unknown one', async () => {
  const { ok, undecided } = await nodes.judge({ workload: 'echo', durationMs: 0, seed: 1 });
  assert.equal({ ok, undecided }, { ok: false, undecided: 'no requests were sent, so nothing is proven' });
  await rejects(nodes.judge({ workload: 'ecoh' as 'echo', durationMs: 1, seed: 1 }), {
    name: 'RangeError',
    message: /expected one of echo, .* found ecoh/,
  });
});

test('the timeout of a workload grows with the latency, in a test and beside commands', async () => {
  const proxy = join(import.meta.dirname, '../../helpers/servers/service-proxy.ts');
  // A reply takes 1.2 s. The usual timeout of lin-kv is 1 s.
  const slow = await startOwnNodes({
    program: `node ${proxy}`,
    nodes: 1,
    latency: { meanMs: 600, distribution: 'constant' },
  });
  try {
    const first = new AbortController();
    const load = { durationMs: 60_000, rate: 1_000, signal: first.signal, onCall: () => first.abort() };
    const { calls } = await slow.judge({ workload: 'lin-kv', seed: 1, ...load });
    assert.ok(calls.some(isAnswered));
    await slow.cluster.execute('workload lin-kv clients 20 rate 1000', 'script');
    const { withServices } = await slow.clients.counts();
    await holds('requests', async () => (await slow.clients.counts()).withServices >= withServices + 40);
    const { text } = await slow.cluster.execute('workload stop', 'script');
    assert.match(text, /[1-9]\d* calls acknowledged/);
  } finally {
    await slow.cluster.stop();
  }
});

test('ids of requests do not come again with the same files', async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'own-nodes-'));
  const ids: unknown[] = [];
  try {
    for (let life = 0; life < 2; life++) {
      const { cluster, clients } = await startOwnNodes({
        program: `node ${PROGRAM}`,
        nodes: 1,
        dataDirectory,
      });
      const answer = await clients.request('c1', 'n0', { type: 'echo', echo: 1 }, LIMIT_MS);
      ids.push(answer.kind === 'reply' && answer.body.in_reply_to);
      await cluster.stop();
    }
  } finally {
    rmSync(dataDirectory, { recursive: true });
  }
  assert.equal(ids, [1, 1_000_001]);
});

test('nodes that never serve end the start, with the reason', async () => {
  const failure = async (beginning: string, startTimeoutMs = HANG_MS): Promise<string> => {
    try {
      const program = `node ${PROGRAM} ${beginning}`;
      await (await startOwnNodes({ program, nodes: 3, startTimeoutMs })).cluster.stop();
      return 'started';
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  };
  /** These reasons are known only at the timeout. On a busy machine the program may not have printed anything by then. */
  const lateFailure = async (beginning: string, timeoutMs = 2_000): Promise<string> => {
    const reason = await failure(beginning, timeoutMs);
    return reason.includes('it printed nothing') && timeoutMs < LIMIT_MS
      ? lateFailure(beginning, 3 * timeoutMs)
      : reason;
  };
  assert.match(await failure('dies'), /serves: it ended by itself .*no configuration/);
  assert.match(await failure('misspelt'), /\(exit code 1\): node\.rb:72: syntax error/);
  assert.match(
    await lateFailure('wrong'),
    /expected init_ok as the answer to init, found \{.*"type":"hello"/,
  );
  const [mute, quoted, endless, astray] = await Promise.all([
    failure('mute', 2_000),
    ...['quoted', 'endless', 'astray'].map(beginning => lateFailure(beginning)),
  ]);
  assert.match(
    mute ?? '',
    /nothing within 2 s; it printed nothing: it needs longer to start \(--start-timeout/,
  );
  assert.match(
    quoted ?? '',
    /expected in_reply_to to be a number, the msg_id of a request, found init_ok with in_reply_to "\d+" for c0/,
  );
  assert.match(endless ?? '', /an incomplete line/);
  assert.match(astray ?? '', /it sent init_ok for n\d/);
});

test('a script finds the code beside which it was started, and each node still writes to a folder of its own', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'own-nodes-'));
  const before = process.cwd();
  const write = (name: string, text: string): void =>
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  // A run by hand has left this file. It must not become the state of all nodes.
  write('starts.txt', 'by hand\n');
  write('serve.mjs', `import ${JSON.stringify(PROGRAM)};`);
  write(
    'run.sh',
    '#!/bin/sh\necho once >> starts.txt\necho "starts: $(wc -l < starts.txt)" >&2\nexec node serve.mjs\n',
  );
  write('settled.sh', '#!/bin/sh\ncat settings.ini && exec node serve.mjs\n');
  write('settings.ini', 'port = 1\n');
  process.chdir(folder);
  try {
    const { cluster } = await startOwnNodes({ program: './run.sh', nodes: 2 });
    const { nodes: started } = await cluster.status();
    await cluster.stop();
    assert.equal(
      started.map(({ state, lines }) => [state, lines?.find(line => line.startsWith('starts'))]),
      [
        ['up', 'starts: 1'],
        ['up', 'starts: 1'],
      ],
    );
    const reason = await startOwnNodes({ program: './settled.sh', nodes: 1 }).then(() => 'started', String);
    assert.match(
      reason,
      /each node runs in a folder of its own: open settings\.ini relative to the program's file$/,
    );
  } finally {
    process.chdir(before);
    rmSync(folder, { recursive: true });
  }
});

test.run();
