/** Plays each row of the table of races against a cluster in virtual time, behind a proxy that lies in one way. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/connection.ts';
import { LoadRandom } from '../../src/base/load-random.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import type { GuaranteeVerdict } from '../../src/harness/guarantees/guarantees.ts';
import { formatOperation, type Operation, parseHistory } from '../../src/harness/history/history.ts';
import { runNote } from '../../src/harness/history/run-notes.ts';
import { judgeHistory } from '../../src/harness/judge.ts';
import { pause } from '../../src/harness/pause.ts';
import { ConnectionPool } from '../../src/harness/probes/connection-pool.ts';
import { Probe } from '../../src/harness/probes/probe.ts';
import { RACE_SCENE } from '../../src/harness/probes/races/check-race.ts';
import { playDrill, playRace } from '../../src/harness/probes/races/play-race.ts';
import { RACE_FAMILIES, RACES, type Race } from '../../src/harness/probes/races/race-table.ts';
import { DRILLS, type Run } from '../../src/harness/probes/races/right-replies.ts';
import { RAFTKV } from '../../src/harness/probes/store-traits.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { openProxy, type Tamper, type Words } from './guarantees/breaking-proxy.ts';

const WIDTH = 3;
const nameOf = ({ command }: Race): string => command.split(' ')[0] ?? '';

/** Returns the verdict on the saved history of each race. */
function verdictsOn<Row extends Race | Run>(
  races: readonly Row[],
  lie: (race: Row) => Tamper,
  notes: readonly Operation[] = [],
): Promise<readonly GuaranteeVerdict[]> {
  const plan = faultlessPlan({ seed: 1, nodes: 1, config: LOCAL_CONFIG, workload: { clients: 0 } });
  return withSimulatedCluster({ plan }, async ({ underTest }) => {
    const verdicts: GuaranteeVerdict[] = [];
    for (const [at, race] of races.entries()) {
      const { port } = await openProxy(underTest.nodes[0]?.port ?? 0, lie(race));
      const pool = new ConnectionPool(
        (_, timeoutMs) => connect({ host: '127.0.0.1', port, timeoutMs }),
        1_000,
      );
      const nowNs = (): number => Math.round(performance.now() * 1e6);
      const site = {
        nodes: 1,
        store: RAFTKV,
        workloads: [],
        pool,
        sleep: pause,
        nowNs,
        isStopping: () => false,
      };
      const probe = new Probe(RACE_SCENE, `race${at}`, site, new LoadRandom(at));
      await ('lines' in race ? playDrill(probe, race, WIDTH) : playRace(probe, race, WIDTH));
      await probe.end();
      pool.close();
      const saved = parseHistory([...notes, ...probe.operations].map(formatOperation).join('\n'));
      const { guarantees } = judgeHistory(saved);
      verdicts.push(
        guarantees.find(({ status }) => status === 'broken') ?? (guarantees[0] as GuaranteeVerdict),
      );
    }
    return verdicts;
  });
}

async function assertAll(
  status: GuaranteeVerdict['status'],
  races: readonly Race[],
  lie: (race: Race) => Tamper,
) {
  const verdicts = await verdictsOn(races, lie);
  assert.ok(races.length > 0);
  assert.equal(
    races.filter((_, at) => verdicts[at]?.status !== status).map(({ command }) => command),
    [],
  );
}

type Forge = (frame: string) => string;

/** `intercept` gets the race's command with the name of its set of keys, and may replace the command and its reply. */
function intercepting(
  race: Race,
  intercept: (words: Words, keySet: string) => { readonly sent?: Words; readonly forge?: Forge },
): Tamper {
  const { length } = race.command.split(' ');
  return ({ toStore, toClient }) => {
    const forges: (Forge | undefined)[] = [];
    return {
      request: words => {
        const keySet = /\}:(\w+):/.exec(words.join(' '))?.[1] ?? '';
        const isRacing = words[0] === nameOf(race) && words.length === length;
        const { sent = words, forge } = isRacing ? intercept(words, keySet) : {};
        forges.push(forge);
        toStore(sent);
      },
      reply: frame => toClient(forges.shift()?.(frame) ?? frame),
    };
  };
}

test('a correct store wins every race', () => assertAll('held', RACES, () => () => ({})));

test('every race notices a reply that is always wrong', () =>
  assertAll(
    'broken',
    RACES.filter(race => !/^(MULTI,|.?SCAN) /.test(race.command)),
    race => intercepting(race, () => ({ forge: () => ':77\r\n' })),
  ));

const statusesOf = async (...args: Parameters<typeof verdictsOn<Run>>) =>
  new Set((await verdictsOn(...args)).map(({ status }) => status));

test('a correct store passes every drill', async () =>
  assert.equal(await statusesOf(DRILLS, () => () => ({})), new Set(['held'])));

/** Replaces one reply of a connection. */
const forging =
  (number: number, forged: string): Tamper =>
  ({ toClient }) => {
    let count = 0;
    return { reply: frame => toClient(++count === number ? forged : frame) };
  };

test('every drill notices one wrong reply among right ones, and a refusal gives no verdict', async () => {
  const late = ({ lines }: Run): Tamper => forging((WIDTH + 1) * lines.length, ':77\r\n');
  assert.equal(await statusesOf(DRILLS, late), new Set(['broken']));
  assert.equal(
    await statusesOf(DRILLS.slice(0, 1), () => forging(2, '-ERR syntax error\r\n')),
    new Set(['not-tested']),
  );
});

/** The second client gets the reply of the first, as if both had looked at the key before either changed it. */
function withoutLock(race: Race): Tamper {
  const firstReplies = new Map<string, string>();
  return intercepting(race, (_, keySet) => ({
    forge: frame => {
      const first = firstReplies.get(keySet);
      if (!firstReplies.delete(keySet) && !keySet.startsWith('turn')) firstReplies.set(keySet, frame);
      return first ?? frame;
    },
  }));
}

const WINNERS = [
  ...[
    'DEL',
    'UNLINK',
    'RENAMENX',
    'COPY',
    'PERSIST',
    'SETNX',
    'MSETNX',
    'GETDEL',
    'GETSET',
    'INCR',
    'SETBIT',
  ],
  ...['LPOP', 'LMPOP', 'LMOVE', 'LREM', 'HSETNX', 'HDEL', 'SADD', 'SREM', 'SPOP', 'SMOVE', 'ZADD', 'ZREM'],
  ...['ZPOPMIN', 'ZMPOP', 'PFADD', 'XDEL', 'XACK'],
];

test('two winners of one command break linearizability', () => {
  // Both clients of these rows may get the same reply.
  const ties = /%|^ZADD k (\$ z|\$5|GT)/;
  const races = RACES.filter(race => WINNERS.includes(nameOf(race)) && !ties.test(race.command));
  assert.is(new Set(races.map(nameOf)).size, WINNERS.length);
  return assertAll('broken', races, withoutLock);
});

test('the proof shows the replies in turn and at once', async () => {
  const [verdict] = await verdictsOn(RACES.slice(0, 1), withoutLock);
  const proof = verdict?.status === 'broken' ? (verdict.proofs[0]?.explanation ?? '') : '';
  assert.match(proof, 'in turn: SET k 0 → "OK"; DEL k → 1; EXISTS k → 0; DEL k → 0; EXISTS k → 0\n');
  assert.match(
    proof,
    /client 1 at node 0, at once: DEL k → 1; .*\n.*client 2 at node 0, at once: DEL k → 1; /,
  );
});

/** For the last set of keys, the store executes nothing, and repeats a reply that it has given for the set before. */
function dropping(race: Race): Tamper {
  return wire => {
    let usual = '';
    return intercepting(race, (words, keySet) => {
      const isSetUp = race.setUp.includes(words.join(' ').replace(/\{.*?\}:\w+:/g, ''));
      if (isSetUp) return {};
      if (keySet === String(WIDTH - 1)) return { sent: ['PING'], forge: () => usual.replace('}:1:', '}:2:') };
      return {
        forge: frame => {
          usual = frame;
          return frame;
        },
      };
    })(wire);
  };
}

/** Leaves out transactions, reads, and the opposite moves, which undo each other. */
const isSingleWrite = ({ command }: Race): boolean =>
  !/^(MULTI,|LMOVE k\$|.?SCAN|GETRANGE|LINDEX|HGETALL|SINTER|ZRANGEBYSCORE|XREAD) /.test(command);

test('every race notices a write that the store acknowledges and drops', () =>
  assertAll('broken', RACES.filter(isSingleWrite), dropping));

const familyOf = (name: string): readonly Race[] => RACE_FAMILIES[name] ?? [];

type Ask = (...words: Words) => Promise<string>;

/** A store that handles the commands of a connection one after the other. `handle` returns the frame of the reply. */
const serving =
  (open: () => (words: Words, ask: Ask) => Promise<string>) =>
  (): Tamper =>
  ({ toStore, toClient }) => {
    const handle = open();
    let turn = Promise.resolve();
    let answer = (_frame: string): void => {};
    const ask: Ask = (...words) =>
      new Promise(resolve => {
        answer = resolve;
        toStore(words);
      });
    return {
      request: words => {
        turn = turn.then(async () => toClient(await handle(words, ask)));
      },
      reply: frame => answer(frame),
    };
  };

test('every transaction notices an EXEC that runs in steps', () =>
  assertAll(
    'broken',
    familyOf('transactions'),
    serving(() => {
      let queued: Words[] | null = null;
      return async (words, ask) => {
        if (words[0] === 'MULTI') queued = [];
        if (queued === null) return ask(...words);
        if (words[0] !== 'EXEC') return queued.push(words) === 1 ? '+OK\r\n' : '+QUEUED\r\n';
        let frame = `*${queued.length - 1}\r\n`;
        for (const command of queued.slice(1)) frame += await pause(2).then(() => ask(...command));
        queued = null;
        return frame;
      };
    }),
  ));

test('opposite moves notice an LMOVE that runs in steps', () =>
  assertAll(
    'broken',
    RACES.filter(({ command }) => command.startsWith('LMOVE k$')),
    serving(() => async (words, ask) => {
      const [name, from = '', to = '', out = '', into = ''] = words;
      if (name !== 'LMOVE') return ask(...words);
      const frame = await ask(`${out[0]}POP`, from);
      await pause(2);
      await ask(`${into[0]}PUSH`, to, frame.split('\r\n')[1] ?? '');
      return frame;
    }),
  ));

test('every race that sets a TTL notices a short one, in one set of keys or in all', async () => {
  for (const keySet of ['}:1:', '}:'])
    await assertAll(
      'broken',
      RACES.filter(({ command }) => / 600/.test(command)),
      () =>
        ({ toStore }) => ({
          request: words =>
            toStore(words[1]?.includes(keySet) ? words.map(word => word.replace(/^600/, '540')) : words),
        }),
    );
});

const scanning =
  (change: (words: Words) => Words) =>
  (): Tamper =>
  ({ toStore }) => ({
    request: words => toStore(words[0]?.endsWith('SCAN') ? change(words) : words),
  });

test('a scan may take many pages, but must skip nothing', async () => {
  await assertAll(
    'held',
    familyOf('scans'),
    scanning(words => [...words, 'COUNT', '5']),
  );
  const patternOf = ([name, , , pattern]: Words): string => (name === 'SCAN' ? `${pattern}[^9]` : '[^x]');
  await assertAll(
    'broken',
    familyOf('scans'),
    scanning(words => [...words, 'MATCH', patternOf(words)]),
  );
});

test('a race with a TTL proves nothing after the user has set the clocks', async () => {
  const races = ['DEL k j', 'PERSIST k'].flatMap(command => RACES.filter(race => race.command === command));
  const verdicts = await verdictsOn(races, withoutLock, [runNote('clocks', [])]);
  assert.equal(
    verdicts.map(({ status }) => status),
    ['broken', 'not-tested'],
  );
});

const FAILURES = ['-ERR unknown command', '-CLUSTERDOWN no leader', '-TIMEOUT no reply', '-OOM no memory'];

test('a failed command gives no verdict, whether or not the store has executed it', async () => {
  for (const failure of FAILURES)
    for (const failing of ['turn1', '1'])
      await assertAll('not-tested', RACES.slice(0, 1), race =>
        intercepting(race, (_, keySet) => (keySet === failing ? { forge: () => `${failure}\r\n` } : {})),
      );
});

test.run();
