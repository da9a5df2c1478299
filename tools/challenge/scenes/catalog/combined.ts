/**
 * Plays a scene on a cluster that has a past. Many mistakes show only after many writes, a change of the leader or a restart.
 *
 * @module
 */
import type { Director } from '../director.ts';
import type { Play, Scene, Variation } from '../scene.ts';

/** More than many programs keep in their log before they take a snapshot. */
export const MANY_WRITES = 60;

/** Connects all nodes, waits until they have the same log, and gives them new parts. */
async function settle(director: Director): Promise<void> {
  const { nodes } = director.cluster;
  director.connect(nodes);
  await director.allow(2);
  const leader = await director.leaderAmong(nodes);
  await director.commit(leader);
  await director.allow(3);
  director.recast(leader);
}

const PASTS = {
  'after many writes': async director => {
    await director.commitMany(director.cast[0], MANY_WRITES);
    await director.allow(2);
  },
  'after an election': async director => {
    await director.commit(await director.replaceLeader(director.cluster.nodes, director.cast[0]));
    await settle(director);
  },
  'after a restart': async director => {
    await director.restart(director.cluster.nodes);
    await settle(director);
  },
} as const satisfies Record<string, Play>;

const after = (name: keyof typeof PASTS, play: Play): Variation => ({
  name,
  async play(director) {
    await PASTS[name](director);
    await play(director);
  },
});

/** Adds the variations "after many writes" and "after an election". */
export const withPasts = (scene: Scene): Scene => ({
  ...scene,
  variations: [
    ...(scene.variations ?? []),
    after('after many writes', scene.play),
    after('after an election', scene.play),
  ],
});

/** Returns the scene after a restart of all nodes. It belongs to the level `restart`, and so cannot be a variation. */
export const afterRestart = ({ name, tests, play }: Scene, needs: readonly string[]): Scene => ({
  ...{ name: `restart-${name}`, level: 'restart', tests, needs },
  play: after('after a restart', play).play,
});
