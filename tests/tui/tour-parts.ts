/**
 * Plays scenes of the tour on the real cluster in virtual time, and checks every caption. Each scene must reach its described end, each caption must be
 * completely visible, and every part of the captions must occur.
 *
 * @module
 */

import { setTimeout as delay } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { reachedBy } from '../../src/explain/texts/voting.ts';
import { type Claim, type ClusterClaim, holds, type NodeClaim } from '../../src/explain/tour/claims.ts';
import { sceneNamed } from '../../src/explain/tour/scenes.ts';
import { membersOf, type Scene, type SceneStep, Stage } from '../../src/explain/tour/stage.ts';
import { Tour } from '../../src/explain/tour/tour.ts';
import type { TourView } from '../../src/explain/view/activity-views.ts';
import type { Cluster } from '../../src/index.ts';
import { SLOW_ELECTIONS } from '../../tui/activities/guest-cluster.ts';
import { unsaidPieces } from '../helpers/text-pieces.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { stateWith, statusOf } from './fixtures.ts';
import { screenLines } from './screen-lines.ts';

/** Scenes about the Raft paper. Another file plays the other scenes, so that neither takes long. */
export const PAPER_SCENES: readonly string[] = [
  'election',
  'log-repair',
  'old-term',
  'split-vote',
  'minority-leader',
];

const SCREENS = [
  [60, 16],
  [80, 24],
  [100, 30],
] as const;

const wordsOf = (text: string): string => text.replace(/[^\p{L}\p{N}]+/gu, ' ').trim();

/** Checks that the screen shows the whole caption. A user who cannot read its end could misunderstand it. */
function assertWhole(tour: TourView, [columns, rows]: readonly [number, number]): void {
  const state = { ...stateWith([statusOf()], { columns, rows }), tour };
  const screen = wordsOf(screenLines(state).join(' '));
  for (const text of [tour.caption, tour.result ?? '', columns < 80 ? '' : tour.outcome])
    assert.ok(screen.includes(wordsOf(text)), `${columns}x${rows}: ${text}\n${screen}`);
}

const ROLE_WORDS = {
  leader: '★ leader',
  follower: '● follower',
  'pre-candidate': '◌ pre-cand.',
  down: '✖ down',
};

/** Time within which the reports of the nodes must confirm a caption. */
const LIMIT_MS = 30_000;

/** The header and the table of nodes, as a user reads them. */
class Reading {
  readonly header: string;
  readonly #lines: readonly string[];

  constructor(status: ClusterStatus) {
    const state = { ...stateWith([status], { columns: 120, rows: 16 }), zoomed: true };
    const [header = '', ...lines] = screenLines(state);
    this.header = header;
    this.#lines = lines;
  }

  figure(name: string): number {
    return Number(new RegExp(`│ ${name} (\\d+) `).exec(this.header)?.[1]);
  }

  row(node: number): string {
    return this.#lines.find(line => new RegExp(`n${node} +[★●◐◌✖‖]`).test(line)) ?? '';
  }

  cell(node: number, column: string): number {
    const head = this.#lines.find(line => /\bterm\b.*\blog\b.*\bcommit\b/.test(line)) ?? '';
    return Number(/\S+$/.exec(this.row(node).slice(0, head.indexOf(column) + column.length))?.[0]);
  }
}

/** Links and snapshots are compared with the status from which their panels are drawn. */
function holdsOfNode(claim: NodeClaim, screen: Reading, status: ClusterStatus): boolean {
  const { node, is, term, lastIndex, lacks, uncommitted, snapshotIndex, isCutOff } = claim;
  const cell = (column: string): number => screen.cell(node, column);
  return (
    (is === undefined || screen.row(node).includes(ROLE_WORDS[is])) &&
    (is !== 'leader' || !screen.header.includes('NO QUORUM')) &&
    (term === undefined || cell('term') === term) &&
    (lastIndex === undefined || cell('log') === lastIndex) &&
    (lacks === undefined || cell('log') < lacks) &&
    (uncommitted === undefined || (cell('commit') < uncommitted && cell('log') >= uncommitted)) &&
    (snapshotIndex === undefined || status.nodes[node]?.raft?.snapshotIndex === snapshotIndex) &&
    (isCutOff === undefined || reachedBy(status, node).length < status.quorum)
  );
}

function holdsOfCluster(claim: ClusterClaim, screen: Reading, status: ClusterStatus): boolean {
  const { hasLeader, termAtLeast, committed, isWhole } = claim;
  const logs = new Set(membersOf(status).map(({ node }) => screen.cell(node, 'log')));
  return (
    (hasLeader === undefined || /★ n\d/.test(screen.header) === hasLeader) &&
    (hasLeader === undefined || !screen.header.includes('NO QUORUM')) &&
    (termAtLeast === undefined || screen.figure('term') >= termAtLeast) &&
    (committed === undefined || screen.figure('commit') >= committed) &&
    (isWhole === undefined || (/ (\d+)\/\1 up /.test(screen.header) && logs.size === 1))
  );
}

/** Returns the claims that the screen contradicts. */
function untrue(claims: readonly Claim[], status: ClusterStatus): readonly Claim[] {
  const screen = new Reading(status);
  return claims.filter(claim =>
    claim.node === undefined ? !holdsOfCluster(claim, screen, status) : !holdsOfNode(claim, screen, status),
  );
}

async function confirm(cluster: Cluster, claims: readonly Claim[], caption: string): Promise<ClusterStatus> {
  const endMs = performance.now() + LIMIT_MS;
  let status = await cluster.status();
  while (!holds(claims, status) && performance.now() < endMs) status = await nextStatus(cluster);
  assert.equal(untrue(claims, status), [], caption);
  return status;
}

/** Leaves the event loop free for the reports of the nodes, and then returns the status. */
async function nextStatus(cluster: Cluster): Promise<ClusterStatus> {
  await delay(100);
  return cluster.status();
}

/** Checks what a caption claims. Time must stand still, or the claims could become false while the user reads. */
async function assertClaims(cluster: Cluster, tour: TourView, step: SceneStep | undefined): Promise<void> {
  if (tour.state === 'reached') {
    await confirm(cluster, [{ hasLeader: true, isWhole: true }], tour.outcome);
  } else if (tour.state !== 'seen' && (tour.step > 1 || step?.question !== undefined)) {
    const claims = step?.claims?.() ?? [];
    assert.ok(claims.length > 0, `no claims: ${tour.caption}`);
    assert.is((await confirm(cluster, claims, tour.caption)).speed, 0, tour.caption);
  }
}

export async function play(cluster: Cluster, scenes: readonly Scene[]): Promise<readonly string[]> {
  const said: string[] = [];
  const looks: Promise<void>[] = [];
  let steps: readonly SceneStep[] = [];
  /** Checks the screen when an action has finished, then continues. Questions always receive the same answer. */
  const look = async (view: TourView): Promise<void> => {
    if (view.state === 'acting') return;
    // The tour waits for the next move only after `show` has returned.
    if (view.state === 'failed') return queueMicrotask(() => tour.move('next'));
    await assertClaims(cluster, view, steps[view.step - 1]).finally(() =>
      view.state === 'asking' ? tour.move('no') : tour.move('next'),
    );
  };
  const tour = new Tour({
    scenes: scenes.map(scene => ({
      ...scene,
      play: stage => {
        steps = scene.play(stage);
        return steps;
      },
    })),
    stageFor: async () => new Stage(cluster),
    leave: () => new Stage(cluster).restore(),
    auto: false,
    pauseMs: () => 600_000,
    stopsTime: true,
    asks: true,
    show: view => {
      if (view === null) return;
      said.push(view.caption, view.result ?? '', view.outcome);
      // The action has the caption that was just read, and a shorter last line.
      if (view.state !== 'acting') for (const size of SCREENS) assertWhole(view, size);
      if (view.state === 'failed' || view.state === 'reached')
        process.stdout.write(`  ${view.title}: ${view.outcome}\n`);
      const looked = look(view);
      // The failure is reported when the tour is over.
      looked.catch(() => {});
      looks.push(looked);
    },
  });
  const reports = await tour.play();
  await Promise.all(looks);
  assert.equal(
    reports.map(({ name, ok, text }) => ({ name, ok, text })),
    scenes.map(({ name, end }) => ({ name, ok: true, text: end })),
    reports.flatMap(({ name, ok, text }) => (ok ? [] : `${name}: ${text}`)).join('; '),
  );
  return said;
}

export interface Part {
  readonly nodes: number;
  /** Nodes that are removed from the cluster before the scenes start. */
  readonly removed?: readonly number[];
  readonly scenes: readonly string[];
}

/** Plays each part on its own cluster. Returns all captions. */
export async function playParts(parts: readonly Part[]): Promise<readonly string[]> {
  const results: { said: readonly string[]; sources: readonly string[] }[] = [];
  for (const { nodes, removed = [], scenes: names } of parts) {
    await withVirtualCluster({ nodes, config: SLOW_ELECTIONS, breakable: true }, async cluster => {
      for (const node of removed) await cluster.execute(`remove ${node}`);
      // This simulates a setting that a user has tried before the tour.
      await cluster.execute('clock 0 +10s 2');
      const scenes = names.flatMap(name => sceneNamed(name) ?? []);
      const said = await play(cluster, scenes);
      assert.equal((await cluster.status()).nodes[0]?.clockOffsetMs, 0);
      results.push({
        said,
        sources: scenes
          .flatMap(scene => scene.play(new Stage(cluster)))
          .flatMap(({ caption, result, question }) => [
            String(caption),
            String(result),
            String(question?.text ?? ''),
          ]),
      });
    });
  }
  const said = results.flatMap(result => result.said);
  const sources = new Set(results.flatMap(result => result.sources));
  assert.equal(
    [...sources].flatMap(source => unsaidPieces(source, said)),
    [],
  );
  return said;
}
