/**
 * Plays a scene of the terminal's tour in virtual time.
 *
 * @module
 */

import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import type { Interpreter } from '../../../src/cluster/chaos/interpreter.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { SCENES, sceneNamed } from '../../../src/explain/tour/scenes.ts';
import { type SceneStep, Stage } from '../../../src/explain/tour/stage.ts';
import { Tour } from '../../../src/explain/tour/tour.ts';
import type { TourView } from '../../../src/explain/view/activity-views.ts';

/** The current step of a scene. */
export interface SceneCard extends Pick<TourView, 'title' | 'step' | 'steps' | 'caption' | 'outcome'> {
  readonly state: TourView['state'];
  /** The question of the current step. It stays until the step is over. */
  readonly question: { readonly text: string; readonly answer: boolean; readonly belief: string } | null;
}

export interface SceneParts {
  readonly interpreter: Interpreter;
  readonly status: () => ClusterStatus;
  readonly onCard: (card: SceneCard) => void;
}

/** Virtual time between two cards. The page stops time at each card, so nobody has to read within this time. */
const PAUSE_MS = 1;

/** The cards at which time stops, because there is something to read. */
const READ: ReadonlySet<TourView['state']> = new Set(['asking', 'reading', 'reached', 'failed'] as const);

export type Scene = (typeof SCENES)[number];

export const mustBeRead = ({ state }: SceneCard): boolean => READ.has(state);

/** @throws RangeError */
export function sceneOf(name: string): Scene {
  const scene = sceneNamed(name);
  if (scene === null)
    throw new InvalidValue(
      `there is no scene ${name}; the scenes are ${SCENES.map(known => known.name).join(', ')}`,
    );
  return scene;
}

/** Resolves when the scene is over. The caller must run events in the meantime. */
export function playScene(scene: Scene, { interpreter, status, onCard }: SceneParts): Promise<unknown> {
  let steps: readonly SceneStep[] = [];
  const handle = {
    execute: (line: string) => interpreter.execute(line, 'script'),
    status: async () => status(),
  };
  const stage = new Stage(handle);
  const tour = new Tour({
    scenes: [
      {
        ...scene,
        play: onStage => {
          steps = scene.play(onStage);
          return steps;
        },
      },
    ],
    stageFor: async () => stage,
    leave: async () => undefined,
    auto: true,
    pauseMs: () => PAUSE_MS,
    asks: true,
    show: view => {
      if (view === null) return;
      const { title, step, caption, state, outcome } = view;
      const question = steps[step - 1]?.question;
      onCard({
        title,
        step,
        steps: view.steps,
        caption: view.result ?? caption,
        state,
        outcome,
        question:
          question === undefined
            ? null
            : { text: question.text(), answer: question.answer, belief: question.belief },
      });
    },
  });
  return tour.play();
}
