/** The captions of a script, as the terminal UI, the page and the lab get them. */
import '../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnCluster } from '../../../src/cluster/chaos/script/run-on-cluster.ts';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

const play = (...lines: readonly string[]) =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    const texts: string[] = [];
    const replies: string[] = [];
    await runOnCluster(
      cluster,
      { path: '', script: parseScript(lines.join('\n')) },
      {
        onCaption: text => void texts.push(text),
        onConclusion: text => void texts.push(`end: ${text}`),
        onStep: ({ result }) => void replies.push(result.text),
      },
    );
    return { texts, replies };
  });

test('a say gets the values that its names have at that moment, and replaces the comments', async () => {
  const { texts } = await play(
    'let a = 1 # no caption',
    'let ab = 2',
    `say "n$a, n$ab and \${a}st"`,
    'put k "Zoë $ab"',
    'get k',
    'let a = reply',
    'at 1s SAY "$a costs $5"',
  );
  assert.equal(texts, ['n1, n2 and 1st', 'Zoë $ab costs $5']);
});

test('a name that no let has set stays, with a note', async () => {
  const { texts, replies } = await play('say "n$old leads"');
  assert.equal(texts, ['n$old leads']);
  assert.match(replies.join(), '$old stays in the caption');
});

test('comments get the values too, and only a script that passes has a conclusion', async () => {
  const lines = [
    '# The plan.',
    'let a = 2',
    'put k 1 # n$a waits',
    'expect value of k is 1',
    '# n$a is done',
  ];
  assert.equal((await play(...lines)).texts, ['n2 waits', 'end: n2 is done']);
  assert.equal((await play(...lines.with(3, 'expect value of k is 2'))).texts, ['n2 waits']);
});

test.run();
