/**
 * Lists all entries of the menu.
 *
 * @module
 */
import { readdirSync, statSync } from 'node:fs';
import { firstSentence, shippedScripts } from '../../src/base/config/shipped-scripts.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { readText } from '../../src/base/text/read-text.ts';
import { SCENES } from '../../src/explain/tour/scenes.ts';
import type { Play } from '../state/play.ts';

/** The menu lists a larger script without its first sentence. */
const MAX_READ_BYTES = 100_000;

/** Returns the description of a script, or why the file cannot be read. */
function aboutFile(name: string): string {
  try {
    const file = statSync(name);
    return file.isFile() && file.size <= MAX_READ_BYTES ? firstSentence(readText(name)) : '';
  } catch (error) {
    return messageOf(error);
  }
}

/** Returns the scripts in the working directory. */
export function ownPlays(): readonly Play[] {
  try {
    return readdirSync('.', { withFileTypes: true })
      .filter(entry => entry.name.endsWith('.chaos') && (entry.isFile() || entry.isSymbolicLink()))
      .map(({ name }) => name)
      .sort()
      .map(name => ({ name, about: aboutFile(name), group: 'own' }));
  } catch (error) {
    // The program also starts in a directory that the user may not list.
    if (error instanceof Error && 'code' in error) return [];
    throw error;
  }
}

/** The shipped scripts that are written for a class, the easiest first. */
const LESSONS = ['why-pre-vote', 'snapshot-catch-up', 'figure-8'];
/** The lesson `figure-8` tells the same story. The scene stays a part of the tour. */
const TOLD_BY_LESSON = 'old-term';

export function plays(): readonly Play[] {
  const scripts = shippedScripts();
  const lessons = LESSONS.flatMap(lesson => scripts.filter(({ name }) => name === lesson));
  return [
    { name: '', about: `The tour: all ${SCENES.length} scenes, one after the other`, group: 'tour' },
    ...SCENES.filter(({ name }) => name !== TOLD_BY_LESSON).map(({ name, title }) => ({
      name,
      about: title,
      group: 'scene' as const,
    })),
    ...lessons.map(script => ({ ...script, group: 'lesson' as const })),
    ...scripts.filter(one => !lessons.includes(one)).map(script => ({ ...script, group: 'script' as const })),
  ];
}
