/**
 * Opens what a link or a menu names: a run, a scene, a rule, the essay or a dialog.
 *
 * @module
 */

import { messageOf } from '../../../src/base/text/errors.ts';
import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import { byId } from '../../../src/explain/page/viewer/elements.ts';
import { chapterNamed, experimentOfChapter } from '../essay/chapters.ts';
import {
  EXERCISE_BEGIN_MS,
  EXERCISES,
  type Exercise,
  exerciseNamed,
  exerciseOf,
  experimentOfExercise,
} from '../exercises/exercises.ts';
import { type Act, DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.ts';
import { type LinkTarget, momentOf } from '../experiment/link.ts';
import { type NamedLink, namedLinkOf, repairedLink } from '../experiment/named-link.ts';
import { experimentWithout, type Rule, ruleNamed } from '../rules/rules.ts';
import type { Request } from '../session/stage.ts';
import { closeWindows } from './dialogs/dialog.ts';
import { openExerciseMenu } from './dialogs/exercise-menu.ts';
import { openHistoryCheck } from './dialogs/history-check.ts';
import { Editor } from './editor/editor.ts';
import { Essay } from './essay/essay.ts';
import { Lesson } from './panel/lesson.ts';
import { showNotice } from './panel/notice.ts';
import type { RunControl } from './run-control.ts';
import { type Place, Visits } from './visits.ts';

export const VERSION = byId('version').textContent;
/** The default start time. It is shortly before the first election, so that something happens immediately. */
const BEGIN_MS = 400;
/** Links of version 0.2.0 rounded their time to 0.01 ms, often to just before the event that they were made for. */
const ROUNDING_MS = 0.005;
/** A solution is played for this long after its last move, which is enough for any election or repair. */
const AFTER_MOVES_MS = 1_000;

export class Opener {
  readonly essay = new Essay();
  readonly lesson = new Lesson(rule => {
    this.#visits.add('');
    this.#underLoad(rule);
  });
  readonly #control: RunControl;
  readonly #editor: Editor;
  readonly #visits = new Visits(scrollY => this.#placeNow(scrollY));
  /** The run from before a reload, and the number of moves that the address has. A second reload keeps that run unless the user has moved. */
  #offer: { readonly place: Place; readonly moves: number } | null = null;

  constructor(control: RunControl) {
    this.#control = control;
    this.#editor = new Editor(() => control.play(false));
  }

  /** Opens a new run with the given changes to the default. */
  openRun(changes: Partial<Experiment>): void {
    this.#visits.add(changes.scene ? `scene=${changes.scene}` : '');
    this.#begin({ ...DEFAULT_EXPERIMENT, ...changes }, 0);
  }

  /** Turns a rule off. If the rule has a chapter, its scene plays until a client is misled. */
  turnOff(name: string): void {
    this.#visits.add('');
    const chapter = chapterNamed(name);
    if (chapter === undefined) {
      this.#openWithoutChapter(name);
      return;
    }
    const experiment = experimentOfChapter(chapter, false);
    this.#begin(experiment, 0, { kind: 'open-at-harm', experiment, harm: 'clients' });
  }

  /** Opens an exercise with the moves so far. */
  openExercise(exercise: Exercise, acts: readonly Act[], atMs = EXERCISE_BEGIN_MS): void {
    this.#begin(experimentOfExercise(exercise, acts), atMs);
  }

  /** Opens the first link. After a reload, it offers the previous run if the link lacks a part of that run. */
  async start(link: string): Promise<void> {
    await this.openLink(link);
    const { reloaded } = this.#visits;
    if (reloaded === null) return;
    const { experiment, atMs } = reloaded;
    const { acts, script } = this.#control.experiment;
    if (experiment.acts.length <= acts.length && experiment.script === script) return;
    this.#offer = { place: { kind: 'run', experiment, atMs }, moves: acts.length };
    showNotice('The reload has opened the address anew.', {
      name: 'Return to your run',
      run: () => this.#beginPaused(experiment, atMs),
    });
  }

  async openLink(received: string): Promise<void> {
    const code = repairedLink(received);
    closeWindows();
    const place = this.#visits.arrive();
    if (place !== null) {
      this.#return(place);
      return;
    }
    // The link "To the cluster" only moves the focus.
    if (code === 'ring' && this.#control.frame !== null) return;
    try {
      const named = namedLinkOf(code === 'ring' ? '' : code);
      if (named === null) this.#openMoment(await momentOf(code));
      else this.#openNamed(named);
    } catch (error) {
      this.#beginPaused();
      showNotice(messageOf(error));
    }
  }

  #placeNow(scrollY: number): Place | null {
    if (this.essay.isOpen) return { kind: 'essay', scrollY };
    const { experiment, frame } = this.#control;
    if (this.#offer?.moves === experiment.acts.length) return this.#offer.place;
    return frame === null ? null : { kind: 'run', experiment, atMs: frame.view.atMs };
  }

  /** Shows what the user has left. A run continues paused. */
  #return(place: Place): void {
    if (place.kind === 'essay') {
      this.#control.play(false);
      this.essay.returnTo(place.scrollY);
    } else if (place.experiment === this.#control.experiment) this.essay.close();
    else this.#beginPaused(place.experiment, place.atMs);
  }

  #begin(experiment: Experiment, atMs: number, request: Request = { kind: 'open', experiment, atMs }): void {
    this.#offer = null;
    this.essay.close();
    const story = experiment.plan !== null && 'story' in experiment.plan ? experiment.plan.story : null;
    const subject = exerciseOf(experiment) === undefined ? (experiment.rule ?? story) : null;
    this.lesson.show(subject, experiment.rule === null);
    this.#control.begin(experiment, request);
  }

  #beginPaused(experiment = DEFAULT_EXPERIMENT, atMs = BEGIN_MS): void {
    this.#begin(experiment, atMs);
    this.#control.play(false);
  }

  /** A shared link opens paused at its time, so that the reader can look at it. */
  #openMoment({ experiment, atMs, origin }: LinkTarget): void {
    const isOld = origin === undefined && atMs > 0;
    this.#begin(experiment, isOld ? atMs + ROUNDING_MS : atMs);
    this.#control.play(atMs === 0);
    if (isOld)
      showNotice(
        'An earlier version of the lab made this link, without a fingerprint of its run. This lab repeats the same actions, but cannot tell whether the events are the same.',
      );
    if (origin === undefined) return;
    this.#control.afterReplay(atMs, ({ view, fingerprint }) => {
      if (view.atMs <= atMs && fingerprint !== origin.fingerprint)
        this.#refuse(experiment, atMs, origin.version);
    });
  }

  /** Closes the replay of a link, because it differs from the run that the sender saw. */
  #refuse(experiment: Experiment, atMs: number, version: string): void {
    this.#beginPaused();
    showNotice(
      `Version ${version} of the lab made this link. This is version ${VERSION}, and it cannot replay that run exactly. Open the link in the lab that made it.`,
      {
        name: 'Play the same actions anyway',
        run: () => {
          this.#beginPaused(experiment, atMs);
          showNotice('This is not the run of the link: the actions are the same, but the events differ.');
        },
      },
    );
  }

  #openNamed(link: NamedLink): void {
    switch (link.kind) {
      case 'lab':
        this.#begin(DEFAULT_EXPERIMENT, BEGIN_MS);
        return;
      case 'essay':
        this.#openEssay(null);
        return;
      case 'check':
        this.#beginPaused();
        openHistoryCheck();
        return;
      case 'editor':
        this.#beginPaused();
        this.#editor.open();
        return;
      case 'exercises':
        this.#beginPaused();
        openExerciseMenu();
        return;
      case 'exercise':
        this.#openSolution(link);
        return;
      case 'scene':
        this.#begin({ ...DEFAULT_EXPERIMENT, scene: link.name }, 0);
        return;
      case 'rule':
        this.#openRule(link);
    }
  }

  /** @throws RangeError */
  #openSolution({ name, acts, atMs }: NamedLink & { readonly kind: 'exercise' }): void {
    const exercise = exerciseNamed(name);
    if (exercise === undefined)
      throw new InvalidValue(
        `there is no exercise ${name}, so the link may be damaged; the exercises are ${EXERCISES.map(known => known.name).join(', ')}`,
      );
    const last = acts.at(-1);
    this.openExercise(
      exercise,
      acts,
      atMs ?? (last === undefined ? EXERCISE_BEGIN_MS : last.atMs + AFTER_MOVES_MS),
    );
    if (atMs !== undefined) this.#control.play(false);
  }

  #openEssay(chapter: string | null): void {
    this.#control.play(false);
    this.essay.open(chapter);
  }

  #openRule({ name, moment }: NamedLink & { readonly kind: 'rule' }): void {
    const chapter = chapterNamed(name);
    if (chapter === undefined) this.#openWithoutChapter(name);
    else if (moment === null) this.#openEssay(name);
    else {
      this.#begin(experimentOfChapter(chapter, moment.isRuleOn), moment.atMs);
      this.#control.play(moment.atMs === 0);
    }
  }

  #openWithoutChapter(name: string): void {
    const rule = ruleNamed(name);
    if (rule === undefined)
      this.#begin({ ...DEFAULT_EXPERIMENT, rule: name }, 0, { kind: 'open-mutant', name });
    else this.#underLoad(rule);
  }

  /** Turns a rule off while many clients read and write. The run is shown from shortly before the first damage. */
  #underLoad(rule: Rule): void {
    const experiment = experimentWithout(rule);
    this.#begin(experiment, 0, { kind: 'open-at-harm', experiment, harm: rule.harm });
  }
}
