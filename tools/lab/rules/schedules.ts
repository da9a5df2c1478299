/**
 * Short sequences of faults that show why a rule exists. Each is repeated until it hits the right moment.
 *
 * @module
 */
import type { Act } from '../experiment/experiment.ts';

const BEGIN_MS = 1_500;
const NODES = [0, 1, 2, 3, 4] as const;

/** `try` ignores errors, because no user reads them here if a command has no target. */
const act = (atMs: number, line: string): Act => ({ atMs, line: `try ${line}` });

const again = (
  everyMs: number,
  times: number,
  make: (atMs: number, round: number) => readonly Act[],
): readonly Act[] =>
  Array.from({ length: times }, (_, round) => make(BEGIN_MS + round * everyMs, round)).flat();

const slowDisks = (atMs: number, nodes: readonly number[], syncMs: number): readonly Act[] =>
  nodes.map((node, place) => act(atMs + place, `disk ${node} slow ${syncMs}ms`));

/** Isolates the leader for a while. */
export const LEADER_ALONE = again(3_000, 3, atMs => [act(atMs, 'isolate leader'), act(atMs + 1_800, 'heal')]);

/** Isolates the leader for a while. Its clock is so slow that it still believes that it leads. */
export const OLD_LEADERS_WITH_SLOW_CLOCKS = again(3_000, 3, atMs => [
  act(atMs, 'clock leader 0 0.05'),
  act(atMs + 1, 'isolate leader'),
  ...NODES.map(node => act(atMs + 2_000 + node, `clock ${node} 0`)),
  act(atMs + 2_010, 'heal'),
]);

/** Leaves the leader with less than a majority. */
export const MINORITY = again(3_000, 3, atMs => [act(atMs, 'partition minority'), act(atMs + 1_800, 'heal')]);

/** One node misses some writes. When the node is back, the leader dies. */
export const ONE_IS_BEHIND = again(2_200, 4, atMs => [
  act(atMs, 'isolate random'),
  act(atMs + 1_000, 'heal'),
  act(atMs + 1_001, 'kill leader'),
  act(atMs + 1_900, 'revive all'),
]);

/** Each new leader is cut off immediately. */
export const SHORT_REIGNS = again(1_200, 7, (atMs, round) => [
  act(atMs, `transfer ${(round * 3) % 5}`),
  act(atMs + 150, 'isolate leader'),
  act(atMs + 700, 'heal'),
]);

/** All nodes lose power and restart. */
export const POWER_CUTS = again(1_500, 5, atMs => [act(atMs, 'kill all'), act(atMs + 100, 'revive all')]);

/** Like `POWER_CUTS`, but all nodes take a snapshot shortly before. */
export const POWER_CUTS_AFTER_SNAPSHOTS = again(1_500, 5, atMs => [
  ...NODES.map(node => act(atMs + node, `snapshot ${node}`)),
  act(atMs + 300, 'kill all'),
  act(atMs + 400, 'revive all'),
]);

/** During an election, nodes crash and restart immediately. */
export const CRASHES_DURING_ELECTIONS = again(1_400, 6, atMs => [
  act(atMs, 'kill leader'),
  ...[350, 420, 490, 560].flatMap((laterMs, node) => [
    act(atMs + laterMs, `kill ${node}`),
    act(atMs + laterMs + 20, 'revive all'),
  ]),
]);

/** Syncs take longer than messages, and leaders die. */
export const SLOW_DISKS = [
  ...slowDisks(700, NODES, 120),
  ...again(2_500, 3, atMs => [act(atMs, 'kill leader'), act(atMs + 1_300, 'revive all')]),
];

/** Messages are duplicated, delayed and reordered. */
export const ECHOES = [
  act(900, 'duplicate * * 0.9'),
  act(901, 'delay * * 0 60ms'),
  act(902, 'reorder * * 0.5'),
];

/** Two nodes lose all entries that are sent to them. */
export const TWO_GET_NO_ENTRIES = [
  act(900, 'filter * 3 AppendEntries on'),
  act(901, 'filter * 4 AppendEntries on'),
];

/** The leader commits entries, and dies before it can tell the others. The next leader then cannot commit anything for a while. */
export const UNANNOUNCED_COMMITS = again(2_800, 3, atMs => [
  act(atMs, 'delay * leader 150ms'),
  act(atMs + 200, 'cut leader *'),
  act(atMs + 380, 'kill leader'),
  act(atMs + 381, 'heal'),
  act(atMs + 382, 'filter * * AppendEntries on'),
  act(atMs + 2_300, 'heal'),
  act(atMs + 2_301, 'revive all'),
]);
