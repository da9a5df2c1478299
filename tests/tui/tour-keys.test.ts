/** The tour waits for its reader, goes back, and never keeps a text that a fault has made false. */
import '../helpers/virtual/clock.ts';
import { setTimeout as delay } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LiveScreen } from './live-screen.ts';
import { pressInTurn, settled, withScene } from './tour-reader.ts';

/** Returns the screen without the header, the keys and the prompt. */
const pageOf = (screen: LiveScreen): string => screen.text().split('\n').slice(1, -2).join('\n');

test('a text and an open call stay until a key, and going back shows each page as it was', () =>
  withScene(['scene own-memory'], async screen => {
    await pressInTurn(screen, 'left');
    await delay(20_000);
    assert.match(screen.text(), 'Press Enter to continue');
    await pressInTurn(screen, 'enter');
    const first = pageOf(screen);
    assert.match(first, /will be cut off[\s\S]*Result: n\d, n\d are cut off/);
    await pressInTurn(screen, 'right');
    const question = pageOf(screen);
    await pressInTurn(screen, '1', 'page-down');
    const second = pageOf(screen);
    assert.match(second, /client → n\d {2}get tour:balance {2}waiting for a majority/);
    await delay(150_000);
    assert.is(pageOf(screen), second);
    const moves = [
      ['left', question],
      ['page-up', first],
      ['left', first],
      ['enter', question],
      ['right', second],
    ] as const;
    for (const [key, page] of moves) {
      await pressInTurn(screen, key);
      assert.is(pageOf(screen), page, key);
    }
    await pressInTurn(screen, 'right', 'enter');
    assert.match(screen.text(), 'get tour:balance → ✗ there is no leader');
  }));

test('a key during an action skips no result, and space plays the rest', () =>
  withScene(['scene election'], async screen => {
    screen.press('enter');
    await delay(50);
    await pressInTurn(screen, 'enter');
    assert.match(screen.text(), /step 1 of 5[\s\S]*Result:/);
    await pressInTurn(screen, 'V');
    assert.match(screen.text(), /role +term[\s\S]*Result:/);
    await pressInTurn(screen, 'V', 'space');
    while (screen.state.tour !== null) await delay(1_000);
    assert.match(screen.text(), 'the scene reached its end');
  }));

test('a fault removes the text, whoever injects it and whenever, and b starts again', () =>
  withScene(['scene election'], async (screen, cluster) => {
    const faults = [
      async () => screen.press('K'),
      async () => screen.run('kill follower'),
      () => cluster.execute('kill leader'),
      async () => {
        await pressInTurn(screen, 'enter');
        screen.press('enter');
        await delay(50);
        screen.run('isolate 4');
      },
    ];
    for (const inject of faults) {
      await pressInTurn(screen, 'enter');
      assert.match(screen.text(), /Result: n\d is the leader/);
      await inject();
      await settled(screen);
      assert.match(screen.text(), /The cluster was changed[\s\S]*Press b/);
      assert.not.match(screen.text(), /Result:|TIME STANDS STILL/);
      await pressInTurn(screen, 'b');
    }
  }));

test('a tour on the own cluster gives the links their faults back', () =>
  withScene(['edit 0 1 0.2', 'scene election'], async (screen, cluster) => {
    const loss = async () => (await cluster.status()).links[1]?.faults.drop;
    await pressInTurn(screen, 'enter');
    assert.is(await loss(), 0);
    await pressInTurn(screen, 'escape');
    assert.is(await loss(), 0.2);
    assert.not.match(screen.text(), 'reached');
  }));

test.run();
