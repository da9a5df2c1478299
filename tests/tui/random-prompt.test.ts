/**
 * Types seeded random lines into the prompt of the terminal UI, in virtual time: key commands, named clients, faults and stopped time.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../src/base/random.ts';
import { rowOf } from '../../src/cluster/chaos/language/command-table.ts';
import type { Recording } from '../../src/cluster/chaos/language/session-recording.ts';
import { runOnCluster } from '../../src/cluster/chaos/script/run-on-cluster.ts';
import { parseScript } from '../../src/cluster/chaos/script/script.ts';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { Cluster } from '../../src/index.ts';
import { HeldClients } from '../../tui/start/held-clients.ts';
import { actionOf, isKeyCommand } from '../../tui/state/jobs.ts';
import { isLong } from '../helpers/long-form.ts';
import { GIVEN_SEED, withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { PromptSession } from './prompt-session.ts';

const SEEDS = Array.from({ length: isLong ? 25 : 2 }, (_, at) => (GIVEN_SEED ?? 1) + at);

/** `{a,b}` stands for one of its words. */
const STRINGS = [
  'put {a,b,é} {1,2}',
  'cas {a,b} {1,2} {1,2}',
  'incr {a,b}',
  'incr a',
  'get {a,b,é}',
  'del {a,b}',
  'append {a,é} {1,ü}',
  'setnx {a,b} 2',
  'n{0,1,2}> get {a,b}',
  'try decrby a 2',
];
const NAMED = [
  'as {ann,bob} {incr,get,del} {a,b}',
  'as ann {multi,exec,exec,watch a,select 1,select 0}',
  'as {ann,bob} start incr a',
  'as {w1,w2} start blpop q 0',
  'as s subscribe c',
];
const OTHERS = ['blpop q {0,2}', 'rpush q {x,y}', 'rpush q z', 'llen q', 'publish c hi', 'ping'];
const TIMED = [
  'set {a,b} 1 px {300,3000,9000}',
  'expire a {1,8}',
  'as old via {0,1,2} readonly',
  'as old get {a,b}',
  'as ann via {0,1,2,follower} incr a',
  'let v = reply',
  'put a $v',
  'blpop q 1000',
];
const FAULTS = [
  'clients refuse connections for 1s',
  'clients lose {reply,command} of next {set,incr}',
  'clients break before reply of next {set,incr}',
  'clients error {TIMEOUT,LOADING} of next set',
  'clients named script delay {500ms,3s} for 4s',
  'clients heal',
  '{kill,isolate,pause,restart} {leader,follower}',
  'start transfer follower',
  'speed 0',
  'step event',
  ...['revive all', 'heal', 'resume all'].flatMap(line => [line, line]),
];
const REPAIRS = ['resume all', 'resume all', 'revive all', 'heal', 'clients heal'];

const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[random.below(items.length)] as Item;
const draw = (random: Random, forms: readonly string[]): string =>
  pick(random, forms).replace(/\{(.*?)\}/g, (_, words: string) => pick(random, words.split(',')));

async function typeAnything(
  session: PromptSession,
  random: Random,
  lines: number,
): Promise<readonly string[]> {
  const typed = Array.from({ length: lines }, () =>
    draw(random, pick(random, [STRINGS, STRINGS, STRINGS, NAMED, OTHERS, TIMED, FAULTS, FAULTS])),
  );
  for (const line of typed) await session.type(line, pick(random, [1, 50, 200, 800]));
  for (const line of REPAIRS) await session.type(line);
  return typed;
}

/** The handle of an attached program. After `kill`, the server hears nothing more from that program. */
function attachedTo(cluster: Cluster): ClusterHandle & { readonly kill: () => void } {
  let isAlive = true;
  const held = new HeldClients(line => (isAlive ? cluster.execute(line, 'gateway') : new Promise(() => {})));
  return {
    execute: (line, sender) => held.execute(line, sender),
    status: () => cluster.status(),
    subscribe: () => () => {},
    stop: () => held.release(),
    kill: () => {
      isAlive = false;
    },
  };
}

const clientNames = async ({ clients }: Cluster): Promise<readonly string[]> =>
  (await clients.list()).clients.map(({ name }) => name);

for (const seed of SEEDS) {
  test(`the live check never accuses a correct store, seed ${seed}`, () =>
    withVirtualCluster({ seed }, async cluster => {
      const session = new PromptSession(cluster);
      const stopCheck = await session.check();
      const typed = await typeAnything(session, new Random(seed), 120);
      await sleep(10_000);
      await stopCheck();
      const { verdict, proof, checked } = session.report;
      assert.is(verdict, 'linearizable', [...proof, ...typed].join('\n'));
      assert.ok(checked > 30, `only ${checked} operations were checked`);
      assert.equal(
        session.answers.filter(({ result }) => result.kind === 'invalid'),
        [],
      );
    }));

  test(`no client remains after an attached UI ${seed % 2 === 0 ? 'ends' : 'is killed'}, seed ${seed}`, () =>
    withVirtualCluster({ seed }, async cluster => {
      const attached = attachedTo(cluster);
      const session = new PromptSession(attached);
      await typeAnything(session, new Random(seed), 40);
      await session.type('wait until converged', 2_000);
      for (const line of ['as last start blpop jobs 0', 'blpop jobs 1000']) await session.type(line);
      // Longer than a lease.
      await sleep(7_000);
      assert.ok((await clientNames(cluster)).includes('last'), 'a living UI keeps its clients');
      if (seed % 2 === 1) attached.kill();
      await attached.stop();
      await sleep(seed % 2 === 1 ? 6_000 : 100);
      assert.equal(await clientNames(cluster), []);
      await cluster.command(['RPUSH', 'jobs', 'real']);
      await sleep(500);
      assert.is((await cluster.command(['LLEN', 'jobs'])).text, '(integer) 1');
    }));

  test(`a recording replays with the same replies, seed ${seed}`, async () => {
    const { script, replies } = await withVirtualCluster({ seed }, cluster => recordSession(cluster, seed));
    const replayed: string[] = [];
    const places = new Map<number, number>();
    const { verdict, failure } = await withVirtualCluster({ seed: seed + 100 }, cluster =>
      runOnCluster(
        cluster,
        { path: '', script: parseScript(script) },
        {
          onStep: ({ line, action, result }) => {
            if (rowOf(action).group === 'KV') places.set(line, replayed.push(result.text) - 1);
          },
          // The session has the late replies of these clients in its events, and not as answers.
          onReply: ({ line, client, text }) => {
            if (client?.startsWith('script') === true || !script.split('\n')[line - 1]?.includes(' start '))
              replayed[places.get(line) ?? 0] = text;
          },
        },
      ),
    );
    assert.is(verdict, 'PASS', `${failure?.result.text}\n${script}`);
    // The script ends with reads of its own.
    assert.equal(replayed.slice(0, replies.length).map(essenceOf), replies.map(essenceOf), script);
  });
}

/** `start` has no word for a `cas` that changed nothing, and a call is given up for another reason. */
const essenceOf = (text: string): string =>
  text
    .replace(/^tried: /, '')
    .replace(/^cas changed nothing.*/, '(nil)')
    .replace(/^(outcome unknown).*/, '$1');

/** Even seeds attach the UI, so both kinds must give the replies of a script. */
async function recordSession(cluster: Cluster, seed: number) {
  const attached = attachedTo(cluster);
  const session = new PromptSession(seed % 2 === 0 ? attached : cluster);
  const random = new Random(seed);
  await cluster.execute('record session.chaos', 'script');
  for (let turn = 0; turn < 50; turn++) {
    const followed = ['speed 0', draw(random, STRINGS), 'step event', 'resume all'];
    const lines = random.below(8) === 0 ? followed : [draw(random, pick(random, [STRINGS, NAMED, OTHERS]))];
    for (const line of lines) await session.type(line, 330);
  }
  await sleep(6_000);
  const stopped = await cluster.execute('record stop', 'script');
  await attached.stop();
  assert.ok(stopped.kind === 'done');
  const calls = session.answers.filter(({ line }) => isKeyCommand(actionOf(line)));
  const replies = calls.toSorted((one, other) => one.id - other.id).map(({ result }) => result.text);
  return { script: (stopped.data as Recording).script, replies };
}

test('the reply to an open call gets a line in the events when it arrives', () =>
  withVirtualCluster({}, async cluster => {
    const session = new PromptSession(cluster);
    for (const line of ['put s x', 'as a start lpush s 1', 'as w start blpop q 0', 'rpush q job'])
      await session.type(line);
    const replies = session.state.events.lines.filter(({ text }) => text.startsWith('reply of'));
    assert.equal(
      replies.map(({ text, outcome, answer }) => [text, outcome, answer.slice(0, 17)]),
      [
        ['reply of a', 'failed', '(error) WRONGTYPE'],
        ['reply of w', 'done', '1) "q" 2) "job"'],
      ],
    );
  }));

/** `·` lets the live check read the keys. */
const ACCUSED_BEFORE: Readonly<Record<string, string>> = {
  'a cas whose connection is refused': 'put a 1;·;clients refuse connections;cas a 1 2;clients heal',
  'the same words from an open call': 'put a 1;·;incr a;as ann start incr a',
  'a key that is not ASCII': 'put é 1;·;as ann start put é 2',
  'a missing key that another client creates': 'del a;·;as ann start put a 1',
  'a TTL that ends long after its command': 'put a 1;expire a 12;·;·;·',
  'a stale read that the client has asked for':
    'transfer 0;put a 1;as old via 2 readonly;isolate 2;put a 2;as old get a;heal',
};

for (const [name, lines] of Object.entries(ACCUSED_BEFORE)) {
  test(`the live check accepts ${name}`, () =>
    withVirtualCluster({}, async cluster => {
      const session = new PromptSession(cluster);
      const stopCheck = await session.check();
      for (const line of `${lines};·`.split(';')) await (line === '·' ? sleep(5_000) : session.type(line));
      await stopCheck();
      assert.is(session.report.verdict, 'linearizable', session.report.proof.join('\n'));
    }));
}

test.run();
