/**
 * Tests how hosts rise to a format level that does not exist yet. A loader raises the newest level of this process by one, and `max_level`
 * makes a host play the released version.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { register } from 'node:module';
import { test } from 'uvu';

const LOADER = `export async function load(url, context, next) {
  const loaded = await next(url, context);
  if (!/(kv.level|segment-header)\\.ts$/.test(url)) return loaded;
  return { ...loaded, source: String(loaded.source).replace(/(NEWEST_(LEVEL|FORMAT) = )/, '$1 1 + ') };
}`;
register(`data:text/javascript,${encodeURIComponent(LOADER)}`);

const { NEWEST_LEVEL: NEXT } = await import('../../../src/store/kv/level.ts');
const { A, B, C, withThreeHosts } = await import('./simulated-hosts.ts');
const RELEASED = NEXT - 1;

type Hosts = Parameters<Parameters<typeof withThreeHosts>[1]>[0];

async function restart({ room, operator }: Hosts, { machine }: Hosts['a'], maxLevel: number): Promise<void> {
  await room.stop(machine);
  machine.config = { ...machine.config, maxLevel };
  await operator.settle();
}

const levelsOf = ({ room }: Hosts): readonly number[] => room.nodes.map(({ driver }) => driver.level);

test('the level rises only when every host supports it, and a host never goes back', () =>
  withThreeHosts({ maxLevel: RELEASED }, async hosts => {
    const { room, operator, a, b, c } = hosts;
    await restart(hosts, a, 0);
    assert.deepEqual(a.status.heldBackBy, [B, C]);
    await restart(hosts, b, 0);
    await room.run(5_000);
    assert.deepEqual([levelsOf(hosts), a.status.heldBackBy], [[RELEASED, RELEASED, RELEASED], [C]]);
    assert.equal(a.machine.disk.read()?.format, RELEASED, 'the way back is still open');

    await restart(hosts, c, 0);
    await room.until('all nodes rise', () => levelsOf(hosts).every(level => level === NEXT));
    await operator.checkWrites();

    await room.stop(c.machine);
    c.machine.config = { ...c.machine.config, maxLevel: RELEASED };
    room.start(c.machine);
    await room.until('the host refuses its data', () => c.server.hasEnded);
    assert.match(c.server.said.join('\n'), new RegExp(`does not go back to ${RELEASED}`));
  }));

test('a host that is down holds the level back, until its node is removed', () =>
  withThreeHosts({ maxLevel: RELEASED }, async hosts => {
    const { room, operator, a, b, c } = hosts;
    room.kill(a.machine);
    operator.sleeper = a.machine;
    await restart(hosts, b, 0);
    await restart(hosts, c, 0);
    await room.run(5_000);
    assert.deepEqual([levelsOf(hosts), b.status.heldBackBy], [[RELEASED, RELEASED], [A]]);

    await b.run('remove 0');
    await room.until('both nodes rise', () => levelsOf(hosts).every(level => level === NEXT));
    await operator.checkWrites();
  }));

test.run();
