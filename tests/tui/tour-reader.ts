/**
 * A reader of the tour, who presses keys on the terminal UI. The cluster runs in virtual time.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from '../../src/index.ts';
import { SLOW_ELECTIONS } from '../../tui/activities/guest-cluster.ts';
import type { State } from '../../tui/state/state.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';

/** Time in which the status and the values reach the screen. */
const LOOK_MS = 800;

/** Waits until the tour has finished its action. */
export async function settled(screen: LiveScreen): Promise<State> {
  do await delay(100);
  while (screen.state.tour?.state === 'acting');
  await delay(LOOK_MS);
  for (; screen.state.cursor?.isPlaying === true && screen.state.tour !== null; screen.tick())
    await delay(400);
  return screen.state;
}

export async function pressInTurn(screen: LiveScreen, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    screen.press(key);
    await settled(screen);
  }
}

/** Runs the lines on five nodes at 80×24. The last one opens a scene. */
export async function withScene<Result>(
  lines: readonly string[],
  read: (screen: LiveScreen, cluster: Cluster) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-tour-'));
  return withVirtualCluster({ nodes: 5, config: SLOW_ELECTIONS, breakable: true }, async cluster => {
    const screen = new LiveScreen(cluster, 80, 24, join(folder, 'captions'));
    try {
      for (const line of lines) {
        screen.run(line);
        await settled(screen);
      }
      return await read(screen, cluster);
    } finally {
      await pressInTurn(screen, 'escape');
      await screen.close();
    }
  }).finally(() => rmSync(folder, { recursive: true, force: true }));
}

/** Plays a scene, and returns each state in which the tour has waited. */
export const statesOfScene = (name: string): Promise<readonly State[]> =>
  withScene([`scene ${name}`], async screen => {
    const states = [screen.state];
    while (['asking', 'reading', 'seen'].includes(screen.state.tour?.state ?? '')) {
      await pressInTurn(screen, 'enter');
      states.push(screen.state);
    }
    return states;
  });
