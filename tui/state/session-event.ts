/**
 * The events to which the program reacts.
 *
 * @module
 */

import type { LateReply } from '../../src/cluster/chaos/open-calls.ts';
import type { RecentCall } from '../../src/cluster/control/clients/recent-calls.ts';
import type { CommandResult } from '../../src/cluster/control/handle.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { EntryAt } from '../../src/explain/view/selected.ts';
import type { TerminalAnswer } from '../terminal/answers.ts';
import type { KeyPress, MouseEvent, Paste } from '../terminal/input.ts';
import type { Cursor } from './cursor.ts';
import type { EntryKnowledge } from './entry-content.ts';
import type { ClusterView } from './picture.ts';
import type { Pointed } from './pointed.ts';
import type { Activities, Phase, Toast } from './state.ts';
import type { PolledFates } from './write-fates.ts';

export type SessionEvent =
  | {
      readonly kind: 'input';
      readonly event: KeyPress | Paste | TerminalAnswer;
      readonly nowMs: number;
    }
  | {
      readonly kind: 'mouse';
      readonly button: MouseEvent['button'];
      readonly pointed: Pointed;
      readonly nowMs: number;
    }
  | { readonly kind: 'status'; readonly status: ClusterStatus }
  | {
      readonly kind: 'answer';
      readonly id: number;
      readonly line: string;
      readonly result: CommandResult;
      readonly elapsedMs: number;
      /** A status that was read after the reply. The screen takes both at once, so it never shows the reply beside an older cluster. */
      readonly status?: ClusterStatus;
    }
  /** A call that `start` has left open has its outcome. `id` is that of the line that has started the call. */
  | { readonly kind: 'late-reply'; readonly id: number; readonly reply: LateReply; readonly nowMs: number }
  | { readonly kind: 'fates'; readonly polled: PolledFates; readonly nowMs: number }
  | { readonly kind: 'size'; readonly columns: number; readonly rows: number }
  /** The terminal has lost its contents. */
  | { readonly kind: 'repaint' }
  | { readonly kind: 'phase'; readonly phase: Phase }
  | { readonly kind: 'toast'; readonly toast: Toast }
  | { readonly kind: 'activity'; readonly changed: Partial<Activities> }
  /** The last calls of clients have arrived. `problem`: why the cluster cannot list them. */
  | { readonly kind: 'calls'; readonly calls: readonly RecentCall[]; readonly problem?: string }
  /** The life of a call or an entry has arrived. */
  | {
      readonly kind: 'life';
      readonly life: string;
      readonly lines: readonly string[];
      readonly hasFailed?: true;
    }
  /** A text to show in a window. */
  | { readonly kind: 'text'; readonly title: string; readonly lines: readonly string[] }
  /** The content of an entry has arrived, or could not be read. */
  | { readonly kind: 'entry'; readonly at: EntryAt; readonly knowledge: EntryKnowledge }
  /** The content of a key has arrived. */
  | { readonly kind: 'key'; readonly key: string; readonly lines: readonly string[] }
  /** The cursor has moved to another moment. */
  | ({ readonly kind: 'cursor'; readonly cursor: Cursor } & Omit<ClusterView, 'atMs' | 'stage'>)
  /** Typed or pasted input has ended. */
  | { readonly kind: 'quiet'; readonly wasPasted?: boolean }
  /** No further letter has followed the waiting ones. */
  | { readonly kind: 'typing-paused'; readonly nowMs: number }
  | { readonly kind: 'tick'; readonly nowMs: number }
  /** A job reports its progress, and the time that it is meant to take. */
  | { readonly kind: 'progress'; readonly id: number; readonly progress: string; readonly takesMs: number }
  /** The present of a live cluster is shown again. */
  | { readonly kind: 'present'; readonly lastReplay?: Activities['lastReplay'] };
