import { setTimeout as delay } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.ts';
import { plays } from '../../tui/activities/plays.ts';
import { LiveScreen } from './live-screen.ts';
import { ringWords } from './screen-lines.ts';

/** Longer than the timeouts of requests and elections in the examples. */
const READING_MS = 2_500;

/** What the replays and the captions of a script must tell, in this order. */
const STORIES: Readonly<Record<string, readonly string[]>> = {
  'why-pre-vote': [
    'starts term 2',
    'Can it stay',
    'no longer leads',
    'votes of a majority',
    'must then step down',
  ],
  'snapshot-catch-up': ['compaction', 'How can it catch up', 'sends a snapshot', 'installs the snapshot'],
  'figure-8': ['n4 has the votes', 'empty entry', 'n0 has the votes', 'Three of five', 'n4 has the votes'],
  membership: ['n3 learner', 'n3 has caught up'],
};

for (const play of plays().filter(({ group }) => group === 'script' || group === 'lesson')) {
  test(`${play.name} passes although the user reads each caption slowly`, async () => {
    await using home = await startCluster({ nodes: 1, gateway: false });
    await using screen = new LiveScreen(home, 80, 24);
    screen.choose(play);
    const told: string[] = [];
    while (screen.state.lesson?.state !== 'ended' && screen.state.toast?.kind !== 'bad') {
      await delay(50);
      const state = screen.state.lesson?.state;
      if (state === 'reading') await delay(READING_MS);
      if (state === 'reading') told.push(screen.state.lesson?.caption ?? '');
      if (state === 'replaying') told.push(ringWords(screen.text()));
      if (state === 'reading' || state === 'replaying') screen.press('right');
    }
    assert.is(screen.state.script?.state, 'done', screen.text());
    assert.ok(told.length > 0);
    assert.not.match(told.join(), /\$[a-z]/);
    assert.match(told.join(), new RegExp((STORIES[play.name] ?? []).join('.*')), told.join('\n'));
  });
}

test.run();
