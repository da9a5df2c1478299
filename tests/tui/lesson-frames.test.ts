import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { commentsOf } from '../../src/cluster/chaos/script/comments.ts';
import type { LessonView } from '../../src/explain/view/activity-views.ts';
import { assertFits } from './screen-lines.ts';
import { User } from './user.ts';

const LESSON: LessonView = { introduction: 'The plan.', caption: '', isGuided: true, state: 'reading' };
const WORDS = Array.from({ length: 200 }, (_, at) => `w${at}x`);

const reader = (lesson: Partial<LessonView>, columns = 80, rows = 24): User =>
  new User({ columns, rows }, { view: 'overview' }).during({ lesson: { ...LESSON, ...lesson } });

test('Enter turns the pages of a long caption, and lets the script continue only after the last one', () => {
  const user = reader({ caption: WORDS.join(' ') });
  const read: string[] = [];
  for (let page = 0; page < 10 && user.effects().length === 0; page++) {
    read.push(...(user.screen().match(/w\d+x/g) ?? []));
    user.press('enter');
  }
  assert.equal(read, WORDS);
});

test('Enter does nothing between two captions, and explains as usual if the script never waits', () => {
  const user = reader({ state: 'acting' }).press('enter');
  assert.equal([user.effects(), user.state.mode.kind], [[], 'panels']);
  assert.match(reader({ state: 'acting', isGuided: false }).press('enter').screen(), 'Node 0');
});

test('any caption stays text, and leaves the nodes and the bottom line on the screen', () => {
  const caption = `\x1b[2J\u202e${'漢字'.repeat(400)}`;
  for (const [columns, rows] of [
    [60, 16],
    [70, 20],
    [80, 24],
    [120, 40],
  ] as const) {
    const lines = reader({ caption, isGuided: false, state: 'acting' }, columns, rows).rows();
    assertFits(lines, columns);
    assert.match(
      lines.join('\n'),
      /Nodes[\s\S]*\\x1b\[2J\\u\{202e\}漢字[\s\S]*…[\s\S]*Press : to begin a command.*$/,
    );
  }
});

test('the comment of a loop explains its first command', () => {
  assert.equal(
    [...commentsOf('nodes 3\n# Count\nrepeat 2 # twice.\nincr n\nend').byLine],
    [[4, 'Count twice.']],
  );
});

test.run();
