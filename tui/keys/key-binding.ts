/**
 * Entries of the key table.
 *
 * @module
 */
import type { PanelId, State } from '../state/state.ts';
import type { ReplayMove } from '../state/step.ts';

export type ActionName =
  | 'quit'
  | 'interrupt'
  | 'cancel'
  | 'suspend'
  | 'repaint'
  | 'help'
  | 'prompt'
  | 'focus-next'
  | 'focus-previous'
  | 'focus-panel'
  | 'zoom'
  | 'view'
  | 'back'
  | 'explain'
  | 'screenshot'
  | 'page'
  | 'up'
  | 'down'
  | 'left'
  | 'right'
  | 'page-up'
  | 'page-down'
  | 'first'
  | 'last'
  | 'kill'
  | 'revive'
  | 'pause'
  | 'isolate'
  | 'rejoin'
  | 'transfer'
  | 'snapshot'
  | 'kill-leader'
  | 'heal'
  | 'fresh'
  | 'loss-more'
  | 'loss-less'
  | 'loss-type'
  | 'loss-cut'
  | 'loss-none'
  | 'symmetric'
  | 'metric'
  | 'undo'
  | 'tour'
  | 'filter'
  | 'order-reverse'
  | 'copy'
  | 'filter-kind'
  | 'filter-node'
  | 'guided-next'
  | 'tour-back'
  | 'tour-auto'
  | 'guided-stop'
  | 'tour-yes'
  | 'tour-no'
  | 'watch'
  | 'messages'
  | 'messages-filter'
  | 'messages-leave'
  | 'client-break'
  | 'client-lose-reply'
  | 'client-lose-command'
  | 'client-silence'
  | 'client-delay'
  | 'clients-heal'
  | 'calls'
  | 'mouse'
  | `replay-${ReplayMove}`
  | 'time-slower'
  | 'time-faster'
  | 'time-stop'
  | 'time-step'
  | 'time-step-message'
  | 'time-drop'
  | 'time-step-term'
  | 'script-pause'
  | 'script-step'
  | 'script-stop'
  | 'close'
  | 'yes'
  | 'no';

/** Where a key is valid: in all panels, in some panels, or in the windows over them. */
export type KeyScope =
  | 'asked'
  | 'guided'
  | 'after-replay'
  | 'after-tour'
  | 'past'
  | 'stopped'
  | 'panels'
  | PanelId
  | 'overlay'
  | 'confirm'
  | 'confirm-attached';

/** The parts of the state that determine which keys are valid. */
export type KeyContext = Pick<State, 'mode' | 'focus' | 'cursor' | 'tour'> &
  Partial<Pick<State, 'isAfterTour' | 'jobs' | 'facts' | 'lesson' | 'status' | 'lastReplay' | 'view'>>;

export interface KeyBinding {
  /** Key names as the input decoder returns them. */
  readonly keys: readonly string[];
  readonly scopes: readonly KeyScope[];
  /** A further condition within these scopes. */
  readonly when?: (context: KeyContext) => boolean;
  readonly action: ActionName;
  readonly summary: string;
  /** Word in the bottom line. Keys without this word are not shown there. */
  readonly footer?: string;
  /** Name in the bottom line, if the hint stands for a pair of keys. */
  readonly footerKey?: string;
  /** Text that help and manual show instead of the list of keys. */
  readonly shown?: string;
}
