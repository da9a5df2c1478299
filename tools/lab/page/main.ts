/**
 * The main program of the page. It connects the buttons, the keys, the command line and the address to the run.
 *
 * @module
 */
import { byId, html } from '../../../src/explain/page/viewer/elements.ts';
import { toggleTheme } from '../../../src/explain/page/viewer/theme.ts';
import { exerciseOf } from '../exercises/exercises.ts';
import type { SceneTitle, StageReply } from '../session/stage.ts';
import { Console } from './console.ts';
import { Window } from './dialogs/dialog.ts';
import { openExerciseMenu } from './dialogs/exercise-menu.ts';
import { GUIDE } from './dialogs/guide.ts';
import { openHistoryCheck } from './dialogs/history-check.ts';
import { openRuleMenu, showOtherRules } from './dialogs/rule-menu.ts';
import { openSceneMenu, showMistakes, showScenes } from './dialogs/scene-menu.ts';
import { share, shareSolution, showScript } from './dialogs/share.ts';
import { FaultButtons } from './fault-buttons.ts';
import { listenToKeys } from './keys.ts';
import { Opener, VERSION } from './opener.ts';
import { ExerciseCard } from './panel/exercise-card.ts';
import { RunControl } from './run-control.ts';
import { store, stored } from './stored.ts';

const SEEDS = 100_000;

let scenes: readonly SceneTitle[] = [];
let hasAskedForMenus = false;
let pictures = 0;

const control = new RunControl({ onAnswer, chooseScene, nextScene });
const opener = new Opener(control);
const exerciseCard = new ExerciseCard({
  reopen: (exercise, acts, atMs) => {
    const { isPlaying } = control;
    opener.openExercise(exercise, acts, atMs);
    if (atMs !== undefined) control.play(isPlaying);
  },
  act: line => control.act(line),
  share: shareSolution,
  onGoal: () => control.selection.select(null),
});
const commands = new Console({
  run: line => control.type(line),
  complete: line => control.ask({ kind: 'complete', line }),
});
const faultButtons = new FaultButtons(
  byId('tries'),
  (...lines) => {
    control.act(...lines);
    control.play(true);
  },
  nodes => opener.openRun({ seed: Math.floor(Math.random() * SEEDS), nodes }),
  () => control.frame?.view.nodes ?? [],
);

function onAnswer(answer: StageReply): void {
  if (!hasAskedForMenus) {
    hasAskedForMenus = true;
    control.ask({ kind: 'mutants' });
    control.ask({ kind: 'scenes' });
  }
  if (answer.kind === 'frame') {
    opener.lesson.showFrame(answer.frame);
    exerciseCard.show(answer.experiment, answer.frame);
    if (answer.isNew) faultButtons.showSize(answer.frame.view.places);
  } else if (answer.kind === 'completed') commands.offer(answer.line, answer.completion);
  else if (answer.kind === 'script') showScript(answer.shared);
  else if (answer.kind === 'script-read') {
    showMistakes(answer.mistakes);
    // The seed is the default of `raftkv run --simulated`.
    if (answer.mistakes === null) opener.openRun({ script: answer.text, seed: 1 });
  } else if (answer.kind === 'mutants') {
    opener.lesson.others = answer.rules;
    showOtherRules(answer.rules, name => opener.turnOff(name));
  } else if (answer.kind === 'scenes') {
    ({ scenes } = answer);
    showScenes(scenes, scene => opener.openRun({ scene }));
  }
}

function chooseScene(): void {
  openSceneMenu(text => control.ask({ kind: 'read-script', text }));
}

/** After the last scene, the menu opens. */
function nextScene(): void {
  const next = scenes[scenes.findIndex(({ name }) => name === control.experiment.scene) + 1];
  if (next === undefined) chooseScene();
  else opener.openRun({ scene: next.name });
}

async function shareMoment(): Promise<void> {
  // A frame that is still on its way would move the screen past the moment of the link.
  await control.pause();
  const { experiment, frame } = control;
  if (frame === null) return;
  const exercise = exerciseOf(experiment);
  if (exercise !== undefined) {
    shareSolution(exercise, experiment.acts, frame.view.atMs);
    return;
  }
  const origin = { version: VERSION, fingerprint: frame.fingerprint };
  await share({ experiment, atMs: frame.view.atMs, origin });
  control.ask({ kind: 'script' });
}

function draw(nowMs: number): void {
  requestAnimationFrame(draw);
  pictures += 1;
  control.tick(nowMs, !opener.essay.isOpen);
}

// The first key of each row is that of the terminal UI.
listenToKeys([
  [['P', ' '], () => control.toggle()],
  [['.', ']', 'ArrowRight'], () => control.step('message')],
  [['[', ',', 'ArrowLeft'], () => control.back('message')],
  [['>'], () => control.step('election')],
  [['*', '+'], () => control.controls.changeSpeed(1)],
  [['%', '-'], () => control.controls.changeSpeed(-1)],
  [['Escape'], () => control.selection.select(null)],
  [['K', 'k'], () => control.act('try kill leader')],
  [['r'], () => control.selection.act(({ node }) => `revive ${node}`)],
  [
    ['p'],
    () => control.selection.act(({ node, role }) => `${role === 'paused' ? 'resume' : 'pause'} ${node}`),
  ],
  [['H'], () => control.act('heal')],
  [['1', 'y'], () => control.screen.scene.guess(true)],
  [['2', 'n'], () => control.screen.scene.guess(false)],
  [['T'], chooseScene],
  [[':'], () => byId('line').focus()],
  [['?'], () => help.show(about)],
]);

const help = new Window('How to read this page', 'help');
const about = byId('about');
const click = (id: string, act: () => void): void => byId(id).addEventListener('click', act);
click('rules', () => openRuleMenu(name => opener.turnOff(name)));
click('exercises', openExerciseMenu);
click('scenes', chooseScene);
click('check', openHistoryCheck);
click('share', () => void shareMoment());
click('help', () => help.show(about));
click('theme', () => store('theme', toggleTheme()));

const theme = stored('theme');
if (theme !== null) document.documentElement.dataset.theme = theme;
// Embedded in another page, such as a course: only the picture, the logs and the time controls are shown.
document.body.classList.toggle('embedded', new URLSearchParams(location.search).has('embed'));
byId('guide').append(...GUIDE.flatMap(([name, text]) => [html('dt', {}, name), html('dd', {}, text)]));

// Unlike `hashchange`, this event also reports a step between two runs with the same address.
addEventListener('popstate', () => void opener.openLink(location.hash.slice(1)));
void opener.start(location.hash.slice(1) || byId('first').textContent);
// Not every browser reports a link to the current address, but the reader may have moved on since it was opened.
addEventListener('click', ({ target, ctrlKey, metaKey }) => {
  const link = target instanceof Element ? target.closest('a') : null;
  if (link?.href === location.href && !ctrlKey && !metaKey) void opener.openLink(location.hash.slice(1));
});
requestAnimationFrame(draw);
// An interface for programs that embed the page: the current time, the actions up to now, and whether the picture is still.
Object.assign(globalThis, {
  lab: {
    moment: () => ({ atMs: control.frame?.view.atMs ?? 0, acts: control.experiment.acts }),
    pictures: () => pictures,
    isAtRest: () => control.isAtRest,
  },
});
