/** Exports random sessions with writes, reads, kills and partitions, and runs their scripts with other seeds. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../../src/base/random.ts';
import { isLong } from '../../../helpers/long-form.ts';
import { exported, simulated, type Terminal } from './sessions.ts';

const SESSIONS = isLong ? 50 : 3;
const OTHER_SEEDS = isLong ? 20 : 5;
const PAUSES_MS = [0, 0, 20, 200, 1_000, 3_000];

async function randomSession({ type, status }: Terminal, random: Random): Promise<void> {
  const oneOf = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  await type('put a v0');
  for (let turn = 1; turn <= 14; turn++) {
    const key = oneOf(['a', 'b']);
    const dead = status().nodes.find(({ state }) => state === 'down');
    const repair = dead === undefined ? 'heal' : `revive ${dead.node}`;
    const fault = oneOf([
      'kill leader',
      'kill follower',
      'partition minority',
      'isolate leader',
      repair,
      repair,
      'heal',
    ]);
    await type(oneOf([`put ${key} v${turn}`, `get ${key}`, fault]));
    await type(`wait ${oneOf(PAUSES_MS)}ms`);
  }
  for (const line of ['heal', 'try revive all', 'wait 2s', 'get a']) await type(line);
}

test('each script passes on other seeds, and fails if a write that was read is changed', async () => {
  let [reads, kept, changed] = [0, 0, 0];
  for (let seed = 1; seed <= SESSIONS; seed++) {
    const random = new Random(seed);
    const nodes = 3 + 2 * random.below(2);
    const { script } = await exported(terminal => randomSession(terminal, random), { nodes, seed });
    for (let other = 1; other <= OTHER_SEEDS; other++) {
      const { failure } = await simulated(script, 1_000 * seed + other);
      assert.is(
        failure?.line,
        undefined,
        `session ${seed}, seed ${other}, line ${failure?.line}: ${failure?.result.text}\n${script}`,
      );
    }
    reads += script.match(/^(?:try )?get /gm)?.length ?? 0;
    kept += script.match(/^(?:try )?get \w\nexpect reply/gm)?.length ?? 0;
    for (const value of new Set(script.match(/(?<=^expect reply is )v\d+$/gm))) {
      const other = script.replace(new RegExp(`(put \\w) ${value}$`, 'm'), '$1 other');
      assert.is((await simulated(other, seed)).verdict, 'FAIL', other);
      changed++;
    }
  }
  assert.ok(changed >= SESSIONS / 2, `only ${changed} writes were read`);
  assert.ok(kept >= 0.8 * reads, `${kept} of ${reads} reads are expectations`);
});

test.run();
