/**
 * Plays the tour without a terminal: prints captions and outcomes as lines, scene by scene.
 *
 * @module
 */
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import { SCENES, sceneNamed } from '../../src/explain/tour/scenes.ts';
import { Stage } from '../../src/explain/tour/stage.ts';
import { Tour } from '../../src/explain/tour/tour.ts';
import type { TourView } from '../../src/explain/view/activity-views.ts';
import { startGuest, TOUR_NODES } from '../activities/guest-cluster.ts';
import { CaptionTrace } from '../activities/replay/caption-trace.ts';
import type { Arguments } from '../start/arguments.ts';

export interface HeadlessTour {
  /** Name of the scene to play; null: all scenes. */
  readonly scene: string | null;
}

interface TourOptions extends HeadlessTour {
  readonly handle: ClusterHandle;
  readonly args: Arguments;
  readonly json: boolean;
  readonly print: (text: string) => void;
  /** Resolves with the exit code when a signal requests the end. */
  readonly ended: Promise<number>;
}

function viewLines({ scene, scenes, title, step, caption, state, outcome }: TourView): readonly string[] {
  switch (state) {
    case 'acting':
      return [...(step === 1 ? ['', `Scene ${scene} of ${scenes}: ${title}`] : []), `  ${step}. ${caption}`];
    case 'asking':
    case 'reading':
    case 'seen':
    case 'interrupted':
      return [];
    case 'reached':
      return [`  reached: ${outcome}`];
    case 'failed':
      return [`  FAILED: ${outcome}`];
  }
}

/** The tour kills nodes and writes keys, so it uses only a cluster in memory that the user has started for the tour or its trace. */
const isForTour = ({ connect, replay, data, exec, trace }: Arguments): boolean =>
  (connect ?? replay ?? data) === null && (exec ?? trace) !== null;

/** @returns the exit code: 0 if every scene reached its end, otherwise 1 */
export async function playTour(options: TourOptions): Promise<number> {
  const { handle, args, scene, json, print, ended } = options;
  const isHere = isForTour(args);
  const captions = isHere && args.trace !== null ? new CaptionTrace(args.trace) : null;
  let guest: Promise<ClusterHandle> | undefined;
  const stopGuest = async (): Promise<void> =>
    guest?.then(
      cluster => cluster.stop(),
      () => {},
    );
  const named = scene === null ? null : sceneNamed(scene);
  const tour = new Tour({
    scenes: named === null ? SCENES : [named],
    stageFor: async () => {
      if (isHere) return new Stage(handle, await handle.status());
      guest = stopGuest().then(() => startGuest({ nodes: TOUR_NODES, gateway: false }));
      return new Stage(await guest);
    },
    leave: async () => (isHere ? new Stage(handle).restore().catch(() => {}) : undefined),
    auto: true,
    pauseMs: () => 0,
    asks: false,
    show: view => {
      captions?.show(view);
      if (view !== null && !json) for (const line of viewLines(view)) print(line);
    },
  });
  const played = tour.play().then(reports => {
    if (json) for (const report of reports) print(JSON.stringify(report));
    return reports.every(({ ok }) => ok) ? 0 : 1;
  });
  try {
    return await Promise.race([played, ended]);
  } finally {
    tour.move('stop');
    await stopGuest();
  }
}
