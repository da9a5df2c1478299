import { setTimeout as delay } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.js';
import { plays } from '../../tui/activities/plays.js';
import { LiveScreen } from './live-screen.js';

/** Longer than the timeouts of requests and elections in the examples. */
const READING_MS = 2_500;

for (const play of plays().filter(({ group }) => group === 'script' || group === 'lesson')) {
  test(`${play.name} passes although the user reads each caption slowly`, async () => {
    const home = await startCluster({ nodes: 1, gateway: false });
    const screen = new LiveScreen(home, 80, 24);
    try {
      screen.choose(play);
      let stops = 0;
      while (screen.state.lesson?.state !== 'ended' && screen.state.toast?.kind !== 'bad') {
        if (screen.state.lesson?.state === 'replaying') screen.press('enter');
        const isReading = screen.state.lesson?.state === 'reading';
        await delay(isReading ? READING_MS : 50);
        if (!isReading) continue;
        stops++;
        screen.press('enter');
      }
      assert.is(screen.state.script?.state, 'done', screen.text());
      assert.ok(stops > 0);
    } finally {
      await screen.close();
      await home.stop();
    }
  });
}

test.run();
