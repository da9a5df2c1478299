/**
 * Plays the tour without a terminal: prints captions and outcomes as lines, scene by scene.
 *
 * @module
 */
import type { ClusterHandle } from '../../src/cluster/control/handle.js';
import { SCENES, sceneNamed } from '../../src/explain/tour/scenes.js';
import { Stage } from '../../src/explain/tour/stage.js';
import { Tour } from '../../src/explain/tour/tour.js';
import type { TourView } from '../../src/explain/view/activity-views.js';
import { CaptionTrace } from '../activities/replay/caption-trace.js';

export interface HeadlessTour {
  /** Name of the scene to play; null: all scenes. */
  readonly scene: string | null;
}

interface TourOptions extends HeadlessTour {
  readonly handle: ClusterHandle;
  readonly json: boolean;
  /** Trace file of the cluster, to which the captions are added; null or absent: this program writes no trace. */
  readonly traceFile?: string | null;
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

/** @returns the exit code: 0 if every scene reached its end, otherwise 1 */
export async function playTour(options: TourOptions): Promise<number> {
  const { handle, scene, json, traceFile = null, print, ended } = options;
  const captions = traceFile === null ? null : new CaptionTrace(traceFile);
  const named = scene === null ? null : sceneNamed(scene);
  const tour = new Tour({
    scenes: named === null ? SCENES : [named],
    stageFor: async () => new Stage(handle, await handle.status()),
    leave: () => new Stage(handle).restore().catch(() => {}),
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
  return Promise.race([played, ended]);
}
