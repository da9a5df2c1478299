/** Exports random sessions with writes of all types, reads, faults and a second client, and runs their scripts with other seeds. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../../src/base/random.ts';
import { isLong } from '../../../helpers/long-form.ts';
import { exported, simulated, type Terminal } from './sessions.ts';

const SESSIONS = isLong ? 50 : 3;
const OTHER_SEEDS = isLong ? 20 : 5;
const PAUSES_MS = [0, 0, 20, 200, 1_000, 3_000];

/** For each key, the words before the value of a write, and a read. */
const KEYS = {
  a: ['set a', 'get a'],
  b: ['put b', 'get b'],
  list: ['rpush list', 'lrange list 0 -1'],
  hash: ['hset hash field', 'hget hash field'],
  set: ['sadd set', 'scard set'],
  zset: ['zadd zset 1', 'zcard zset'],
  stream: ['xadd stream * field', 'xlen stream'],
} as const;

interface Played {
  /** By key, the value of its last write, if the store has acknowledged that write. */
  readonly lastValues: Map<string, string>;
  readonly foreignKeys: Set<string>;
}

async function randomSession(terminal: Terminal, random: Random, hasOtherClient: boolean, played: Played) {
  const { type, status, redisCli } = terminal;
  const oneOf = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  const write = async (key: keyof typeof KEYS, value: string): Promise<void> => {
    const { kind } = await type(`${KEYS[key][0]} ${value}`);
    if (kind === 'done') played.lastValues.set(key, value);
    else played.lastValues.delete(key);
  };
  await write('a', 'v0');
  await write('b', 'v00');
  for (let turn = 1; turn <= 14; turn++) {
    const key = oneOf(['a', 'a', ...Object.keys(KEYS)] as (keyof typeof KEYS)[]);
    const dead = status().nodes.find(({ state }) => state === 'down');
    const repair = dead === undefined ? 'heal' : `revive ${dead.node}`;
    const faults = ['kill leader', 'kill follower', 'partition minority', 'isolate leader'];
    const fault = oneOf([...faults, repair, repair, 'heal']);
    await oneOf([() => write(key, `v${turn}`), () => type(KEYS[key][1]), () => type(fault)])();
    if (hasOtherClient && (turn === 1 || random.below(5) === 0)) {
      const words = oneOf([
        ['set', 'a', `other${turn}`],
        ['del', 'a'],
        ['rpush', 'list', 'other'],
      ]);
      if (await redisCli(...words)) played.foreignKeys.add(words[1] ?? '');
      // The gateway has counted a write with an unknown outcome too.
      else played.lastValues.delete(words[1] ?? '');
    }
    await type(`wait ${oneOf(PAUSES_MS)}ms`);
  }
  if (random.below(3) > 0)
    for (const line of ['heal', 'try revive all', 'wait 2s', 'get a']) await type(line);
}

async function checkSession(seed: number): Promise<{ reads: number; kept: number }> {
  const random = new Random(seed);
  const nodes = 3 + 2 * random.below(2);
  const played: Played = { lastValues: new Map(), foreignKeys: new Set() };
  const { script, summary } = await exported(
    terminal => randomSession(terminal, random, seed % 3 === 0, played),
    { nodes, seed },
  );
  const context = `session ${seed}\n${script}`;
  assert.not.match(`${summary}\n${script}`, /failing|has failed/, context);
  for (let other = 1; other <= OTHER_SEEDS; other++) {
    const { failure } = await simulated(script, 1_000 * seed + other);
    assert.is(
      failure?.line,
      undefined,
      `seed ${other}, line ${failure?.line}: ${failure?.result.text}, ${context}`,
    );
  }
  const named = /^# Another client .*: (.*)$/m.exec(script)?.[1]?.split(', ') ?? [];
  for (const [key, value] of played.lastValues) {
    assert.ok(named.includes(key) || !played.foreignKeys.has(key), `${key} is not named, ${context}`);
    if (named.includes(key)) continue;
    const changed = script.replace(new RegExp(`^(?!#|expect)(.*) ${value}$`, 'm'), '$1 changed');
    assert.is((await simulated(changed, seed)).verdict, 'FAIL', `${key} was changed, ${context}`);
  }
  assert.ok(seed % 3 === 0 || named.length === 0, context);
  const own = named.includes('a') ? 'b' : '[ab]';
  return {
    reads: script.match(new RegExp(`^(?:try )?get ${own}$`, 'gm'))?.length ?? 0,
    kept: script.match(new RegExp(`^(?:try )?get ${own}\nexpect reply`, 'gm'))?.length ?? 0,
  };
}

test('no script accuses the store, each passes on other seeds, and fails if the last write of a key is changed', async () => {
  let [reads, kept] = [0, 0];
  for (let seed = 1; seed <= SESSIONS; seed++) {
    const counts = await checkSession(seed);
    reads += counts.reads;
    kept += counts.kept;
    if (isLong) process.stdout.write(`session ${seed}\n`);
  }
  assert.ok(kept >= 0.8 * reads, `${kept} of ${reads} reads are expectations`);
});

test.run();
