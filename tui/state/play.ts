/**
 * A line of the menu: a scene of the tour, a shipped script, or a script in the working directory.
 *
 * @module
 */

import { count } from '../../src/base/text/count.ts';
import type { LocalCommand } from './local-command.ts';

export interface Play {
  /** Name as typed after `scene` or `run`; empty: the whole tour. */
  readonly name: string;
  readonly about: string;
  readonly group: 'tour' | 'scene' | 'lesson' | 'script' | 'own';
}

export function commandOf({ name, group }: Play): LocalCommand {
  switch (group) {
    case 'tour':
      return { kind: 'tour', scene: null };
    case 'scene':
      return { kind: 'tour', scene: name };
    case 'lesson':
    case 'script':
    case 'own':
      return { kind: 'run', path: name, isGuided: true };
  }
}

/** The line that opens the list of example scripts. */
export interface Examples {
  readonly name: '';
  readonly about: string;
  readonly group: 'examples';
}

/** Returns the lines of the menu. The example scripts are one level below. */
export function menuLines(plays: readonly Play[], isInExamples: boolean): readonly (Play | Examples)[] {
  const scripts = plays.filter(({ group }) => group === 'script');
  if (isInExamples) return scripts;
  const examples: Examples = {
    name: '',
    about: `${count(scripts.length, 'example script')} …`,
    group: 'examples',
  };
  return [
    ...plays.filter(({ group }) => group !== 'script' && group !== 'own'),
    ...(scripts.length === 0 ? [] : [examples]),
    ...plays.filter(({ group }) => group === 'own'),
  ];
}
