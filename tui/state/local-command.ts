/**
 * Commands that the terminal program executes itself, without the cluster.
 *
 * @module
 */

import type { LinkAt } from '../../src/explain/view/selected.ts';
import type { ThemeChoice } from './look.ts';

export type LocalCommand =
  | { readonly kind: 'quit' }
  | { readonly kind: 'keys' }
  | { readonly kind: 'jobs' }
  /** `which` is a position in the list of jobs. */
  | { readonly kind: 'cancel'; readonly which: number | 'newest' | 'all' }
  /** Cancels a script, and returns from its cluster to the user's own cluster. */
  | { readonly kind: 'home' }
  | { readonly kind: 'theme'; readonly choice: ThemeChoice }
  /** Plays a scene; null: the whole tour. */
  | { readonly kind: 'tour'; readonly scene: string | null }
  | { readonly kind: 'tour-stop' }
  /** Sets the number of operations per second; null: switches the load off. */
  | { readonly kind: 'load'; readonly rate: number | null }
  /** `isGuided`: the script runs on a new cluster, and waits for the user at each caption. */
  | { readonly kind: 'run'; readonly path: string; readonly isGuided?: true }
  /** Moves a recording to this time. */
  | { readonly kind: 'goto'; readonly atMs: number }
  /** Shows a key on all replicas; null: stops that. */
  | { readonly kind: 'watch'; readonly key: string | null }
  | { readonly kind: 'browse'; readonly prefix: string }
  /** Lists only keys whose names contain this text; empty: all keys. */
  | { readonly kind: 'find'; readonly text: string }
  /** Selects the database of the key browser. */
  | { readonly kind: 'database'; readonly database: number }
  | { readonly kind: 'messages'; readonly link: LinkAt };
