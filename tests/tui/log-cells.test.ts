/** The Log panel shows the commands that the nodes report, and takes the large place while the logs disagree. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { addSecret, forgetSecrets } from '../../src/base/text/secrets.ts';
import { OWN_LOAD_KEY } from '../../src/cluster/control/clients/own-load.ts';
import type { Cluster } from '../../src/index.ts';
import { layoutFor } from '../../tui/layout/screen-layout.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';
import { logCells, ringWords } from './screen-lines.ts';

async function run(cluster: Cluster, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) assert.is((await cluster.execute(line)).kind, 'done', line);
}

const load = (writes: number): readonly string[] => Array(writes).fill(`redis hset ${OWN_LOAD_KEY} a 1`);

const withScreen = (
  [columns, rows, nodes]: readonly [number, number, number],
  use: (screen: LiveScreen, cluster: Cluster) => Promise<void>,
): Promise<void> =>
  withVirtualCluster({ nodes }, async cluster => {
    await run(cluster, 'wait until leader', 'transfer 0', 'wait until converged');
    await using screen = new LiveScreen(cluster, columns, rows);
    await screen.shows(/writable/);
    await use(screen, cluster);
  });

function widthOfLog({ state }: LiveScreen): number {
  const layout = layoutFor(state);
  const panels =
    layout.kind === 'panels' ? layout.bands.flatMap(band => ('panels' in band ? band.panels : [])) : [];
  return panels.find(({ panel }) => panel === 'log')?.width ?? 0;
}

for (const size of [
  [80, 24, 10],
  [120, 36, 5],
  [200, 50, 3],
] as const) {
  test(`${size.join(' × ')}: a lost write is in view from the partition to its deletion, and the layout changes twice`, () =>
    withScreen(size, async (screen, cluster) => {
      const widths = [widthOfLog(screen)];
      const timer = setInterval(
        () => widths.at(-1) === widthOfLog(screen) || widths.push(widthOfLog(screen)),
        50,
      );
      await run(cluster, 'filter 0 * AppendEntries');
      await screen.reply('via 0 set x lost');
      await run(cluster, 'isolate 0', 'wait until leader is not 0', ...load(30), 'put x won', ...load(30));
      await sleep(6_000);
      assert.ok(
        logCells(screen.text(), 0).some(cell => /^\d ✕ x=lost$/.test(cell)),
        screen.text(),
      );
      screen.run('heal');
      const deleted = await screen.shows(/Log deleted/);
      assert.ok(logCells(deleted, 0).includes('✕ x=lost'), deleted);
      assert.match(ringWords(deleted), 'n0 deletes');
      await screen.until('the end of the replay', () => screen.state.cursor === null);
      await sleep(5_000);
      clearInterval(timer);
      const [usual = 0, large = 0] = widths;
      assert.equal(widths, [usual, large, usual]);
      assert.ok(large >= size[0] / 2);
      assert.not.match(logCells(screen.text(), 0).join(), 'lost');
    }));
}

test('the entries of the load share a cell, a write stays in view behind 600 of them, and a secret stays hidden', () =>
  withScreen([200, 50, 3], async (screen, cluster) => {
    await screen.reply('set x one');
    await run(cluster, ...load(600), `put token ${addSecret('s3cr3t-Pa55word')}`, 'put esc "\\x1b[2J"');
    screen.press('4');
    await sleep(2_000);
    const cells = logCells(screen.text(), 1).map(cell => cell.replace(/^\d /, ''));
    forgetSecrets();
    assert.equal(cells.slice(-4), ['x=one', '…load', 'token=************…', 'esc=\\x1b[2J']);
  }));

test('an entry that changes the members is marked, and its event has both majorities', () =>
  withScreen([200, 50, 3], async screen => {
    await screen.reply('add');
    await screen.reply('remove 1');
    screen.press('4');
    await screen.until('the present', text => screen.state.cursor === null && text.includes('§ -n1'));
    assert.ok(
      logCells(screen.text(), 0).some(cell => cell.endsWith('§ +n3')),
      screen.text(),
    );
    assert.equal(
      screen.eventLines.flatMap(({ text }) => /\d of \d becomes \d of \d/.exec(text) ?? []),
      ['2 of 3 becomes 3 of 4', '3 of 4 becomes 2 of 3'],
    );
  }));

test('a node that is only behind leaves the layout alone, and an untouched screen reads no entries', () =>
  withScreen([120, 36, 3], async (screen, cluster) => {
    const usual = widthOfLog(screen);
    await run(cluster, 'isolate 2', ...load(20));
    await sleep(4_000);
    assert.equal([widthOfLog(screen), screen.state.logDigests], [usual, null]);
  }));

test.run();
