/**
 * Tests the window of a member that is behind against one table of links. Each rule of the window has a row that fails without it.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Follower, type Measured, transfer } from './link-model.ts';

type Link = Partial<Follower>;

/** Returns a follower whose link needs `seconds` for its bytes. */
const behind = (bytesPerSecond: number, seconds: number, link: Link = {}): Follower => ({
  bytes: seconds * bytesPerSecond,
  bytesPerSecond,
  ...link,
});
const oneAfterAnother = (count: number, follower: Follower): Follower[] =>
  Array.from({ length: count }, (_, place) => ({ ...follower, beginsAtMs: 1_000 * place }));

const JUMP: Link = { roundTripMs: ms => (ms < 2_000 ? 1 : 250) };
const RISE: Link = { roundTripMs: ms => Math.min(250, ms / 40) };
const LOSSY: Link = { roundTripMs: 80, loss: 0.2 };
const NARROW_LOSSY: Link = { roundTripMs: 80, loss: 0.1, syncMs: 1, entries: [500] };
const MIXED = [100, 40_000];

/** Several followers of a row share one link. The limits are for the mean of `SEEDS`. */
const ROWS: readonly (readonly [string, Follower | Follower[], Partial<Measured>])[] = [
  ...[1e4, 1e5, 1e6, 1e7].flatMap(
    rate =>
      [
        [`a short link of ${rate} B/s`, behind(rate, 20), { seconds: 20.5, queueMs: 170 }],
        [`a long link of ${rate} B/s`, behind(rate, 20, { roundTripMs: 100 }), { seconds: 21, queueMs: 250 }],
        [
          `a link of ${rate} B/s that becomes longer at once`,
          behind(rate, 20, JUMP),
          { seconds: 23, queueMs: 300 },
        ],
        [
          `a link of ${rate} B/s that becomes longer slowly`,
          behind(rate, 20, RISE),
          { seconds: 24, queueMs: 300 },
        ],
        [
          `a link of ${rate} B/s for two followers`,
          oneAfterAnother(2, behind(rate, 10)),
          { seconds: 21, queueMs: 340 },
        ],
      ] as const,
  ),
  ['a link for four followers', oneAfterAnother(4, behind(1e5, 30, { syncMs: 1 })), { queueMs: 600 }],
  [
    'a link for two followers that becomes longer',
    oneAfterAnother(2, behind(1e6, 10, JUMP)),
    { seconds: 23 },
  ],
  ['a long and wide link', behind(1e10, 2 ** 25 / 1e10, { roundTripMs: 80 }), { seconds: 7.5 * 0.08 }],
  ['slow syncs', behind(1e10, 0.0015, { syncMs: 200, entries: [5_000] }), { seconds: 20 * 0.2 }],
  [
    'entries of mixed sizes',
    behind(5e5, 8, { roundTripMs: 40, entries: MIXED }),
    { seconds: 8.5, queueMs: 200 },
  ],
  [
    'jitter',
    behind(1e5, 10, { roundTripMs: 40, jitterMs: 60, entries: [200] }),
    { seconds: 10.6, queueMs: 300 },
  ],
  ['a lossy link', behind(1e6, 4, LOSSY), { seconds: 9.2, queueMs: 230 }],
  ['a lossy and wide link', behind(1e9, 2 ** 23 / 1e9, LOSSY), { seconds: 1.4 }],
  [
    'a lossy and wide link with much to carry',
    behind(1e9, 2 ** 25 / 1e9, { ...LOSSY, loss: 0.1, entries: [5_000] }),
    { sentRatio: 2.15 },
  ],
  ['a lossy and narrow link', behind(1e4, 10, NARROW_LOSSY), { seconds: 14.5, queueMs: 300 }],
  [
    'a very lossy and narrow link',
    behind(1e4, 3, { ...NARROW_LOSSY, loss: 0.15, entries: [200] }),
    { seconds: 5.8 },
  ],
];
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

for (const [title, row, limits] of ROWS) {
  test(`the window suits ${title}`, () => {
    const followers = [row].flat();
    const isRandom = followers.some(({ loss, jitterMs }) => loss ?? jitterMs);
    const runs = (isRandom ? SEEDS : [1]).map(seed => transfer(followers, true, seed));
    for (const [figure, limit] of Object.entries(limits)) {
      const mean = runs.reduce((sum, run) => sum + run[figure as keyof Measured], 0) / runs.length;
      assert.ok(mean < limit, `${figure} is ${mean}`);
    }
  });
}

const OTHERS: Readonly<Record<string, Follower>> = {
  slow: behind(2e4, 50, { entries: MIXED }),
  dead: behind(2e4, 50, { entries: MIXED, diesAtMs: 400 }),
  'equally fast': behind(5e5, 10, { roundTripMs: 40, entries: MIXED }),
  lossy: behind(1e5, 10, NARROW_LOSSY),
};

for (const [kind, other] of Object.entries(OTHERS)) {
  test(`a follower on its own link is not slower because another is ${kind}`, () => {
    for (const entries of [MIXED, [5_000]]) {
      const own = behind(5e5, 8, { roundTripMs: 40, syncMs: 1, entries, beginsAtMs: 500 });
      const [alone, beside] = [transfer([own]).seconds, transfer([other, own]).seconds];
      assert.ok(beside <= alone + 1e-6, `${beside} s instead of ${alone} s`);
    }
  });
}

test('a follower pauses for less than a round trip of another whose link has become longer', () => {
  const own = behind(5e5, 8, { roundTripMs: 40, syncMs: 1, entries: MIXED, beginsAtMs: 500 });
  const [alone, beside] = [transfer([own]).seconds, transfer([behind(1e6, 10, JUMP), own]).seconds];
  assert.ok(beside < alone + 0.25, `${beside} s instead of ${alone} s`);
});

test.run();
