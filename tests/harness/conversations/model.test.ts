/** Handwritten conversations at the edges of the model. Each allowed one has a twin that is not. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LoadRandom } from '../../../src/base/load-random.ts';
import { CALL_SCRIPT, Conversation, TOPICS } from '../../../src/harness/conversations/conversation.ts';
import { unscripted } from '../../../src/harness/conversations/model/keys.ts';
import { featureOf, sampleCommands } from '../../../src/harness/conversations/vocabulary.ts';
import { brokenIn } from '../../../src/harness/guarantees/verdict-text.ts';
import type { Operation } from '../../../src/harness/history/history.ts';
import { judgeHistory } from '../../../src/harness/judge.ts';

/** A line is `[@MS] CLIENT KIND`, `[@MS] CLIENT KIND REPLY` or `[@MS] CLIENT COMMAND; … -> REPLIES`. Client N is at node N. */
function historyOf(store: 'raftkv' | 'other', lines: readonly string[]): readonly Operation[] {
  let ms = 0;
  const calls = lines.map(line => {
    const [, at, client, rest = ''] = /^(?:@(\d+) )?(\d) (.*)$/.exec(line) ?? [];
    ms = at === undefined ? ms + 1 : Number(at);
    const who = { client: Number(client), node: Number(client), callNs: ms * 1e6, returnNs: ms * 1e6 + 1 };
    const [commands = '', replies] = rest.split(' -> ');
    const outputOf = (json: string) =>
      (JSON.parse(`[${json}]`) as unknown[]).map(each => JSON.stringify(each));
    if (replies !== undefined)
      return { ...who, op: 'send', value: commands.split('; '), output: outputOf(replies) };
    const [op = '', ...words] = rest.split(' ');
    return op === 'wait'
      ? { ...who, op, value: [words.join(' ')] }
      : { ...who, op, output: outputOf(words.join(' ')) };
  });
  const first = { client: 0, op: 'store', value: [store, 'nodes'], callNs: 0, returnNs: 0 };
  return [first, ...calls].map(call => ({
    ...call,
    op: `probe/conversation/${call.op}`,
    key: 'k',
    ok: true,
  }));
}

const brokenAt = (store: 'raftkv' | 'other', ...lines: readonly string[]): string =>
  brokenIn(judgeHistory(historyOf(store, lines)).guarantees).join();

const broken = (...lines: readonly string[]): string => brokenAt('other', ...lines);

const evidenceIn = (history: readonly Operation[], name: string): number => {
  const verdict = judgeHistory(history).guarantees.find(each => each.guarantee === name);
  return verdict?.status === 'held' ? verdict.evidence : 0;
};

const evidenceOf = (name: string, ...lines: readonly string[]): number =>
  evidenceIn(historyOf('other', lines), name);

test('a seed repeats its conversation, and another seed does not', () => {
  const turnsOf = (seed: number): string => {
    const options = { random: new LoadRandom(seed), prefix: 'p:', nodes: 3, topics: TOPICS };
    const conversation = new Conversation({ ...options, protocols: [2, 3] });
    return JSON.stringify(Array.from({ length: 200 }, () => conversation.next(() => false)));
  };
  assert.is(turnsOf(1), turnsOf(1));
  assert.is.not(turnsOf(1), turnsOf(2));
  assert.match(turnsOf(1), /,null]$/);
});

test('a proof has every command up to the wrong reply, with the expected and the actual reply', () => {
  const { guarantees } = judgeHistory(
    historyOf('other', [
      '1 SET a 7; DEL a -> "OK", 1',
      '1 SET a 1 EX 1000 -> "OK"',
      '2 RPUSH b x -> 1',
      '2 INCR a -> 2',
      '1 GET a -> "2"',
      '1 TTL a -> -1',
      '2 DEL a -> 1',
    ]),
  );
  assert.equal(
    guarantees.flatMap(each => (each.status === 'broken' ? each.proofs[0]?.explanation.split('\n') : [])),
    [
      'key "k": TTL a got a wrong reply.',
      '  clients:  A at node 1, B at node 2',
      '  0.001 s  A: SET a 7 → "OK"; DEL a → 1',
      '  0.002 s  A: SET a 1 EX 1000 → "OK"',
      '  0.003 s  B: RPUSH b x → 1',
      '  0.004 s  B: INCR a → 2',
      '  0.005 s  A: GET a → "2"',
      '  0.006 s  A: TTL a → -1',
      '  expected: 800 to 1005',
      '  actual:   -1',
    ],
  );
});

test('a wrong reply also makes the history not linearizable', () => {
  const { check } = judgeHistory(historyOf('other', ['1 SET a 1 -> "OK"', '2 GET a -> null']));
  assert.equal([check.verdict, check.violations.length], ['not-linearizable', 1]);
});

test('a refusal or a missing command ends a conversation, and an error about the data does not', () => {
  assert.is(broken('1 SET a 1 -> {"error":"CLUSTERDOWN"}', '1 GET a -> "2"'), '');
  assert.is(broken('1 COPY a b -> {"error":"ERR unknown command"}', '1 GET a -> "2"'), '');
  assert.is(broken('1 SET a 1; GET a -> "OK", {"error":"WRONGTYPE"}'), 'linearizability');
});

test('a transaction may always abort, but must after a key was created and deleted', () => {
  const watch = '1 WATCH a -> "OK"';
  const change = '2 SET a 1; DEL a -> "OK", 1';
  const exec = (reply: string) => `1 MULTI; INCR b; EXEC -> "OK", "QUEUED", ${reply}`;
  assert.is(broken(watch, change, exec('[1]')), 'isolation');
  assert.is(broken(watch, '2 DEL a -> 0', exec('[1]')), '');
  assert.is(broken(watch, exec('null'), '2 GET b -> null'), '');
  assert.is(broken(watch, exec('null'), '2 GET b -> "1"'), 'linearizability');
  // An abort is evidence only if a transaction of the probe `watch` has committed.
  const commit: Operation = {
    client: 0,
    op: 'probe/watch/exec',
    key: 'w',
    value: 0,
    output: ['1'],
    ok: true,
    callNs: 0,
    returnNs: 1,
  };
  const withCommit = (...lines: readonly string[]) =>
    evidenceIn([commit, ...historyOf('other', lines)], 'isolation');
  assert.is(withCommit(watch, exec('null')), 0);
  assert.is(withCommit(watch, change, exec('null')), 1);
  assert.is(evidenceOf('isolation', watch, change, exec('null'), watch, exec('[1]')), 0);
});

test('an invalidation inside the reply of EXEC breaks no other guarantee', () => {
  assert.is(broken('1 MULTI; PERSIST a; EXEC -> "OK", "QUEUED", [["invalidate",["a"]]]'), 'invalidation');
});

test('the survey has a sample of every command, and a conversation leaves out those that a store lacks', () => {
  const featuresWithout = (lacks: readonly string[]): ReadonlySet<string> => {
    const features = new Set<string>();
    const topics = TOPICS.filter(topic => topic !== 'databases');
    for (let seed = 0; seed < 300; seed++) {
      const conversation = new Conversation({
        random: new LoadRandom(seed),
        prefix: 'p:',
        nodes: 1,
        topics,
        protocols: [3],
        lacks,
      });
      const next = () => conversation.next(client => client === 1 && seed % 2 === 0);
      for (let turn = next(); turn !== null; turn = next()) {
        if (turn.kind === 'wait') features.add(featureOf(turn.command));
        if (turn.kind === 'send')
          for (const command of turn.commands) features.add(featureOf(unscripted(command)));
      }
    }
    return features;
  };
  const [all, samples] = [featuresWithout([]), sampleCommands('a', 'b')];
  assert.equal([...all].filter(feature => !samples.has(feature)).sort(), [
    'CLIENT CACHING YES',
    'EXEC',
    'HELLO',
  ]);
  const lacks = ['COPY', 'EXPIRE NX', 'BLMPOP COUNT', 'LPOP count'];
  const rest = featuresWithout(lacks);
  assert.equal(
    lacks.filter(feature => all.has(feature) && !rest.has(feature)),
    lacks,
  );
  assert.ok(rest.has('EXPIRE') && rest.has('LPOP'));
});

test('a short TTL may end at any moment, but only once, and before the store has passed it', () => {
  const set = '1 SET a 1 PX 20 -> "OK"';
  assert.is(broken(set, '@9000 1 GET a -> "1"', '1 INCR a -> 1'), '');
  assert.is(broken(set, '1 GET a -> null', '1 GET a -> "1"'), 'expiry');
  assert.is(broken(set, '0 lapse', '1 INCR a -> 2'), 'expiry');
  assert.is(broken(set, '1 PERSIST a -> 1', '0 lapse', '1 INCR a -> 2'), '');
});

test('an invalidation is missing only after its client has caught up, and a further one is harmless', () => {
  const change = ['1 CLIENT TRACKING ON; GET a -> "OK", null', '2 SET a 1 -> "OK"'];
  const push = '1 push ["invalidate",["a"]]';
  assert.is(broken(...change, '@9000 2 GET a -> "1"'), '');
  assert.is(broken(...change, '1 caught-up'), 'invalidation');
  assert.is(broken(...change, push, push, '1 caught-up'), '');
  assert.is(evidenceOf('invalidation', ...change, push, push), 1);
});

test('with NOLOOP, an own write that changes nothing ends the tracking of its key', () => {
  const read = '1 SET a 1; CLIENT TRACKING ON NOLOOP; GET a -> "OK", "OK", "1"';
  const change = ['2 DEL a -> 1', '1 caught-up'];
  assert.is(broken(read, '1 SET a 1 -> "OK"', ...change), '');
  assert.is(broken(read, ...change), 'invalidation');
});

test('a message may stay at a node of raftkv only if its count allows that', () => {
  const subscribe = '1 SUBSCRIBE news1 -> ["subscribe","news1",1]';
  assert.is(brokenAt('raftkv', subscribe, '2 PUBLISH news1 m -> 0', '1 caught-up'), '');
  assert.is(brokenAt('raftkv', subscribe, '2 PUBLISH news1 m -> 1', '1 caught-up'), 'no-message-gap');
});

test('only raftkv may give a new subscriber an older message', () => {
  const lines = [
    '2 PUBLISH news1 m -> 0',
    '1 SUBSCRIBE news1 -> ["subscribe","news1",1]',
    '1 push ["message","news1","m"]',
  ];
  assert.equal([brokenAt('raftkv', ...lines), broken(...lines)], ['', 'message-order']);
});

const WAIT = ['1 wait BLPOP a 4', '1 blocked', '1 in-line'];

test('nil is a lost wake-up only if the push came in time, and the node has worked', () => {
  const nil = (ms: number) => `@${ms} 1 wake null`;
  assert.is(broken(...WAIT, '2 RPUSH a x -> 1', '@1500 1 caught-up', nil(4_010)), 'blocked-delivery');
  assert.is(broken(...WAIT, '2 RPUSH a x -> 1', nil(4_010)), '');
  assert.is(broken(...WAIT, '@3900 2 RPUSH a x -> 1', '1 caught-up', nil(4_010)), '');
  assert.is(brokenAt('raftkv', ...WAIT, '2 RPUSH a x -> 1', '@1500 1 caught-up', nil(5_100)), '');
  assert.is(evidenceOf('blocked-delivery', ...WAIT, '2 RPUSH a x -> 1', nil(4_010)), 0);
  assert.is(evidenceOf('blocked-delivery', ...WAIT, '2 RPUSH a x -> 1', '1 wake ["a","x"]'), 1);
});

test('Redis may let a client wait on only if ZUNIONSTORE has overwritten a key of another type', () => {
  const wait = ['2 ZADD b 1 x -> 1', '1 wait BZPOPMAX a 4', '1 blocked', '1 in-line'];
  const sleepsAfter = (line: string) => [...wait, line, '@1500 1 caught-up', '@4010 1 wake null'];
  const exec = (commands: string, replies = '1, 1') =>
    sleepsAfter(`2 MULTI; ${commands}; EXEC -> "OK", "QUEUED", "QUEUED", [${replies}]`);
  const overwrite = 'SADD a y; ZUNIONSTORE a 1 b';
  assert.is(broken(...sleepsAfter(`2 ${overwrite} -> 1, 1`)), '');
  assert.is(broken(...exec(overwrite)), '');
  assert.is(broken(...exec(`SADD a y; EVAL ${CALL_SCRIPT} 2 a b ZUNIONSTORE a 1 b`)), '');
  assert.is(brokenAt('raftkv', ...exec(overwrite)), 'blocked-delivery');
  assert.is(broken(...exec('SADD c y; ZUNIONSTORE a 1 b')), 'blocked-delivery');
  assert.is(broken(...exec('ZADD a 1 y; ZUNIONSTORE a 1 b')), 'blocked-delivery');
  assert.is(broken(...exec('SADD a y; COPY b a REPLACE')), 'blocked-delivery');
  assert.is(broken(...exec('SADD a y; RENAME b a', '1, "OK"')), 'blocked-delivery');
});

test('a later client may overtake one that is not in line, or that has lost its connection', () => {
  const overtake = ['2 wait BLPOP a 4', '2 in-line', '3 RPUSH a x -> 1', '2 wake ["a","x"]'];
  assert.is(broken(...WAIT, ...overtake, '0 all-present'), 'blocked-order');
  assert.is(broken(...WAIT.slice(0, 2), ...overtake, '0 all-present'), '');
  assert.is(broken(...WAIT, ...overtake), '');
});

test('the probes that only version 0.8.0 plays are still judged', () => {
  const pop = { client: 0, op: 'probe/priority/pop', key: 'k', ok: true, callNs: 0, returnNs: 1 };
  assert.equal(brokenIn(judgeHistory([{ ...pop, output: ['k', 'low'] }]).guarantees), ['blocked-order']);
  assert.equal(brokenIn(judgeHistory([{ ...pop, op: 'probe/line/pop' }]).guarantees), []);
});

test('a command in the wrong state of a connection must fail, and must change nothing', () => {
  const error = '{"error":"ERR wrong state"}';
  const watched = ['1 WATCH a -> "OK"', `1 DISCARD; EXEC -> ${error}, ${error}`, '2 SET a 1 -> "OK"'];
  assert.is(broken(...watched, '1 MULTI; UNWATCH; EXEC -> "OK", "QUEUED", null'), '');
  assert.is(broken(...watched, '1 MULTI; UNWATCH; EXEC -> "OK", "QUEUED", ["OK"]'), 'isolation');
  assert.is(broken('1 EXEC -> []'), 'isolation');
  const nested = `1 MULTI; INCR a; MULTI; EXEC -> "OK", "QUEUED", ${error}`;
  assert.is(broken(`${nested}, [1]`, '2 GET a -> "1"'), '');
  assert.is(broken(`${nested}, []`), 'isolation');
  assert.is(broken(`${nested}, {"error":"EXECABORT"}`, '2 GET a -> null'), '');
  assert.is(broken(`${nested}, {"error":"EXECABORT"}`, '2 GET a -> "1"'), 'linearizability');
  const subscribed = '1 SUBSCRIBE news -> ["subscribe","news",1]';
  assert.is(broken(subscribed, `1 SET a 1 -> ${error}`, '2 GET a -> null'), '');
  assert.is(broken(subscribed, `1 SET a 1 -> ${error}`, '2 GET a -> "1"'), 'linearizability');
});

test.run();
