/**
 * A line of the menu: a scene of the tour, a shipped script, or a script in the working directory.
 *
 * @module
 */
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
