/** The slow replay of an election at 80×24, compared with the state of the nodes. The cluster runs in virtual time. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isWon, type RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';
import { electionStages } from '../../src/explain/view/election-stages.ts';
import type { Cluster } from '../../src/index.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';
import { ringWords } from './screen-lines.ts';

const withScreen = <Result>(nodes: number, use: (screen: LiveScreen, cluster: Cluster) => Promise<Result>) =>
  withVirtualCluster({ nodes }, async cluster => {
    const screen = new LiveScreen(cluster, 80, 24);
    try {
      await cluster.execute('wait until converged');
      await screen.shows(/writable/);
      return await use(screen, cluster);
    } finally {
      await screen.close();
    }
  });

const REPLAY = /replay (?:\d+\/\d+ )?\[1\]/;

/** Returns the record of the next replay, and one frame for each of its stages. */
async function watched(screen: LiveScreen): Promise<{ record: RecordedElection; frames: readonly string[] }> {
  const endMs = performance.now() + 60_000;
  while (screen.state.cursor === null && performance.now() < endMs) await sleep(50);
  const record = screen.state.cursor?.stage?.record;
  if (record === undefined) throw new Error(`no replay has begun:\n${screen.text()}`);
  const frames: string[] = [];
  for (; screen.state.cursor?.isPlaying === true; screen.tick()) {
    if (screen.state.cursor?.stage?.at === frames.length) frames.push(screen.text());
    await sleep(100);
  }
  assert.is(frames.length, electionStages(record).length);
  for (const [at, { text }] of electionStages(record).entries()) {
    assert.match(frames[at] ?? '', REPLAY);
    assert.match(ringWords(frames[at] ?? ''), text, frames[at]);
  }
  return { record, frames };
}

const storyOf = (frames: readonly string[]): string => frames.map(ringWords).join('\n');

/** Collects the lines that the screen sends. `refused` lines fail as on a cluster of several hosts. */
function spyOn(cluster: Cluster, refused: RegExp | null = null): readonly string[] {
  const lines: string[] = [];
  const execute = cluster.execute.bind(cluster);
  cluster.execute = async (line, sender) => {
    lines.push(line);
    return refused?.test(line) ? { kind: 'failed', text: 'no', code: 'unsupported' } : execute(line, sender);
  };
  return lines;
}

test('after K, ten nodes show who asked, who voted, and the count up to the majority', () =>
  withScreen(10, async (screen, cluster) => {
    screen.press('K');
    const { frames } = await watched(screen);
    const { leader, term, nodes } = await cluster.status();
    const story = [
      `n${leader}.* heard no leader for too long`,
      `would vote for n${leader}`,
      `n${leader} starts term ${term}`,
      `vote for n${leader} in term ${term}`,
      `n${leader} receives 4 votes. With its own, it has 5 of 6`,
      String.raw`n${leader} has the votes of a majority \(6 of 10\)`,
      `n${leader} sends its first heartbeat`,
    ];
    assert.match(storyOf(frames), new RegExp(story.join('[\\s\\S]*')));
    const voters = nodes.filter(
      ({ node, state, raft }) => node !== leader && state === 'up' && raft?.vote === leader,
    );
    const decisive = frames.at(-2) ?? '';
    assert.is(decisive.match(new RegExp(`votes n${leader}`, 'g'))?.length, voters.length, decisive);
    assert.match(decisive, new RegExp(`│ ★ n${leader} │[\\s\\S]*★n${leader}`));
    assert.not.match(decisive, /NO LEADER|◐/);
    assert.match(frames.at(-3) ?? '', new RegExp(`◐n${leader}[\\s\\S]*6/6 votes`));
    assert.not.match(frames.slice(0, -2).join(), /★|n\d +leads in term 2/);
    assert.not.match(screen.text(), REPLAY);
  }));

test('all panels show the stage of a replay, while the cluster runs at full speed', () =>
  withScreen(3, async (screen, cluster) => {
    await screen.reply('put a old');
    await screen.shows(/Keys on each replica[\s\S]*a +old/);
    const { term } = await cluster.status();
    screen.press('K');
    await screen.shows(/heard no leader/);
    screen.press('P');
    await cluster.execute('put a new');
    const { leader, speed } = await cluster.status();
    const first = await screen.shows(/PAST 3s ago[\s\S]*Keys on each[\s\S]*a +old/);
    assert.is(speed, 1);
    assert.match(first, `term ${term} │  NO LEADER`);
    assert.not.match(first, new RegExp(`★|term ${term + 1}`));
    assert.not.match(ringWords(first), 'new');
    while (!screen.text().includes('first heartbeat')) screen.press('right');
    assert.match(
      screen.text(),
      new RegExp(`term ${term + 1} │ ★ n${leader}[\\s\\S]*n${leader} +leads in term ${term + 1}`),
    );
    screen.press('escape');
    assert.match(screen.text(), /LIVE[\s\S]*Keys on each replica/);
  }));

test('a P that just misses the end of a replay pauses that replay, and a later one stops the cluster', () =>
  withScreen(3, async (screen, cluster) => {
    screen.press('K');
    await watched(screen);
    await sleep(1_000);
    screen.press('P');
    assert.match(screen.text(), /PAST[\s\S]*paused (\d+)\/\1/);
    screen.press('space');
    await screen.shows(/LIVE/);
    await sleep(3_000);
    assert.is((await cluster.status()).speed, 1);
    screen.press('P');
    await screen.shows(/TIME STANDS STILL/);
  }));

test('the same keys step and play wherever the cursor is, and the past has the stages of earlier elections', () =>
  withScreen(3, async screen => {
    screen.press('K');
    const { frames } = await watched(screen);
    await screen.reply('put a 1');
    screen.press('f');
    await screen.shows(/PAST 2s ago, paused/);
    const seen: string[] = [];
    for (let presses = 0; presses < 30; presses++) {
      screen.press('[');
      seen.unshift(ringWords(screen.text()));
    }
    const sentences = /heard no leader|would vote for|starts term|votes of a majority|first heartbeat/g;
    assert.equal(new Set(seen.join().match(sentences)), new Set(storyOf(frames).match(sentences)));
    for (const key of ['P', 'space']) {
      screen.press(key);
      assert.match(screen.text(), /PAST .*playing/);
      screen.press(key);
      assert.not.match(screen.text(), 'playing');
    }
  }));

test('a key that heals returns to the present, and a key that causes a fault only says how to return', () =>
  withScreen(3, async (screen, cluster) => {
    screen.press('K');
    await screen.shows(/heard no leader/);
    screen.press('r');
    assert.not.match(screen.text(), 'PAST');
    await screen.shows(/3\/3 up/);
    screen.press('{');
    for (const key of ['x', 'p', 'i', 'K']) {
      screen.press(key);
      await sleep(500);
      assert.match(screen.text(), new RegExp(`PAST[\\s\\S]*${key} does nothing in the past. Press esc`));
    }
    assert.equal(
      (await cluster.status()).nodes.map(({ state }) => state),
      ['up', 'up', 'up'],
    );
    screen.press('escape');
    assert.not.match(screen.text(), /PAST|does nothing/);
  }));

test('a replay does not move a cursor that the user has placed', () =>
  withScreen(3, async screen => {
    screen.press('K');
    screen.press('f');
    await sleep(5_000);
    assert.match(screen.text(), /PAST .*paused/);
    screen.press('f');
    assert.match(screen.text(), /2\/3 up.*LIVE/);
  }));

test('P pauses the replay and not the cluster, and the arrows step through it, also after its end', () =>
  withScreen(5, async (screen, cluster) => {
    screen.press('K');
    assert.match(await screen.shows(/heard no leader/), 'P pause/play  ← back  → next');
    screen.press('P');
    await sleep(10_000);
    assert.match(screen.text(), /PAST 1\ds ago[\s\S]*paused 1\/\d+[\s\S]*heard no leader/);
    assert.is((await cluster.status()).speed, 1);
    screen.press('right');
    assert.match(screen.text(), /paused 2\/\d+[\s\S]*would vote/);
    screen.press('P');
    await screen.shows(/← replay/);
    assert.not.match(screen.text(), REPLAY);
    screen.press('left');
    assert.match(screen.text(), /paused (\d+)\/\1[\s\S]*first heartbeat/);
    for (let presses = 0; presses < 20; presses++) screen.press('left');
    assert.match(screen.text(), /paused 1\/\d+[\s\S]*heard no leader/);
    screen.press('escape');
    screen.press('P');
    await screen.shows(/TIME STANDS STILL/);
  }));

test('a pre-vote has other lines and other words than a vote', () =>
  withScreen(3, async screen => {
    screen.press('K');
    await screen.shows(/heard no leader/);
    screen.press('P');
    const frames: string[] = [];
    for (; screen.state.cursor?.isPlaying === false; screen.press('right')) {
      await sleep(1_000);
      frames.push(screen.text());
    }
    // Both stages draw one answer between the same two nodes.
    const [preVote = '', vote = ''] = ['that it would vote', 'votes of a majority'].map(words =>
      frames.find(frame => ringWords(frame).includes(words)),
    );
    const dotsIn = (frame: string): number =>
      [...frame.replace(/[^\u2801-\u28ff]/g, '')]
        .map(cell => (cell.charCodeAt(0) - 0x2800).toString(2))
        .join('')
        .replaceAll('0', '').length;
    assert.ok(dotsIn(preVote) > 0 && 2 * dotsIn(preVote) < dotsIn(vote), preVote + vote);
    assert.not.match(ringWords(preVote), /◐|voted|\d votes/);
  }));

test('the header gives the leader its own term, and the nodes show theirs only while they differ', () =>
  withVirtualCluster({ nodes: 5, config: { switches: { preVote: false } } }, async cluster => {
    const screen = new LiveScreen(cluster, 80, 24);
    try {
      await cluster.execute('wait until converged');
      assert.not.match(ringWords(await screen.shows(/writable/)), 'term');
      const { leader, term } = await cluster.status();
      const alone = leader === 0 ? 1 : 0;
      await cluster.execute(`isolate ${alone}`);
      const frame = await screen.shows(new RegExp(`n${alone} term ${term + 3}`));
      assert.match(frame, `raftkv │ term ${term} │ ★ n${leader}`);
      assert.match(ringWords(frame), `★n${leader} term ${term}`);
    } finally {
      await screen.close();
    }
  }));

test('a recording does not delay the failover', async () => {
  const failoverMs = (isRecorded: boolean): Promise<number> =>
    withVirtualCluster({ nodes: 5 }, async cluster => {
      await cluster.execute('wait until converged');
      const { leader } = await cluster.status();
      await cluster.execute(isRecorded ? 'debug next-election 0' : 'debug election 0');
      const startMs = performance.now();
      await cluster.execute('kill leader');
      await cluster.execute(`wait until leader is not ${leader}`);
      return Math.round(performance.now() - startMs);
    });
  assert.is(await failoverMs(true), await failoverMs(false));
});

test('a second K kills the leader of now, and replaces the replay', () =>
  withScreen(5, async (screen, cluster) => {
    screen.press('K');
    await screen.shows(/heard no leader/);
    const { leader: second } = await cluster.status();
    screen.press('escape');
    screen.press('K');
    assert.not.match(screen.text(), REPLAY);
    const { frames } = await watched(screen);
    const { leader, nodes } = await cluster.status();
    assert.is(nodes[second ?? -1]?.state, 'down');
    assert.match(storyOf(frames), `n${leader} has the votes of a majority (3 of 5)`);
  }));

test('a recording ends with its election or without one, and the screen then asks for nothing', () =>
  withScreen(3, async (screen, cluster) => {
    const lines = spyOn(cluster);
    for (const [fault, endsWithinMs] of [
      ['isolate follower', 6_000],
      ['heal', 6_000],
      ['kill leader', 1_000],
    ] as const) {
      await screen.reply(fault);
      await sleep(endsWithinMs);
      assert.is(screen.state.cursor !== null, fault === 'kill leader', fault);
      assert.match((await cluster.execute('debug election 0')).text, '"isOver": true');
      const sent = lines.length;
      await sleep(2_000);
      assert.not.match(lines.slice(sent).join(), 'election');
    }
  }));

test('the screen stays as it is if the cluster cannot record, and records nothing while time stands still', () =>
  withScreen(5, async (screen, cluster) => {
    const lines = spyOn(cluster, /^debug (?:next-fault|election)/);
    assert.match(await screen.reply('kill leader'), 'killed');
    await sleep(2_000);
    assert.not.match(screen.text(), REPLAY);
    await screen.reply('speed 0');
    await screen.reply('kill leader');
    assert.equal(
      lines.filter(line => /next-fault|election/.test(line)),
      ['debug next-fault 0'],
    );
  }));

test('a refused vote is shown with its reason, and the other failed rounds are counted', () =>
  withScreen(3, async (screen, cluster) => {
    const { leader } = await cluster.status();
    const [behind, ahead] = [0, 1, 2].filter(node => node !== leader);
    for (const line of [`filter * ${behind} AppendEntries`, 'put a 1', `filter ${ahead} * PreVote`])
      await cluster.execute(line);
    screen.press('K');
    const { frames, record } = await watched(screen);
    const refusal = `n${ahead} would not vote for n${behind}, because its own log is more up to date`;
    assert.match(storyOf(frames), new RegExp(`${refusal}[\\s\\S]*\\d+ other rounds have failed`));
    assert.not.ok(record.episodes.some(isWon));
  }));

test('a lost vote is shown with its cause, and does not count', () =>
  withScreen(5, async (screen, cluster) => {
    const { leader } = await cluster.status();
    const [candidate, unheard] = [0, 1, 2].filter(node => node !== leader);
    for (const line of [
      'filter * * PreVote',
      `filter ${candidate} * PreVote off`,
      `filter ${unheard} * RequestVoteReply`,
    ])
      await cluster.execute(line);
    screen.press('K');
    const { frames } = await watched(screen);
    const lost = `The yes from n${unheard} to n${candidate} is lost (a filter drops it).`;
    assert.match(frames.find(frame => ringWords(frame).includes(lost)) ?? storyOf(frames), 'vote lost');
  }));

test('after a partition and under random loss, the replay names the winner that the nodes have elected', async () => {
  for (const faults of [['partition minority'], ['loss * * 0.3', 'kill leader'], ['transfer follower']])
    await withScreen(5, async (screen, cluster) => {
      for (const fault of faults) await screen.reply(fault);
      const { frames } = await watched(screen);
      const [, winner, term] =
        /n(\d) has the votes of a majority \(3 of 5\), so it leads in term (\d+)/.exec(storyOf(frames)) ?? [];
      const { events } = await cluster.status();
      assert.ok(
        events.some(({ node, text }) => node === Number(winner) && text.includes(`leads in term ${term}`)),
        storyOf(frames),
      );
    });
});

test('K ends the replay of a committed write, which does not return after the election', () =>
  withScreen(5, async screen => {
    await screen.shows(/The store is empty/);
    screen.run('set a 1');
    await screen.shows(/has appended the write/);
    screen.press('K');
    assert.not.match(screen.text(), REPLAY);
    await watched(screen);
    assert.not.match(screen.text(), REPLAY);
  }));

test.run();
