/**
 * The data of the figure that replays a failed scene. The page's script draws it.
 *
 * @module
 */
import type { Arrow } from '../../../src/explain/page/recording/arrows.ts';
import type { View } from '../../../src/explain/page/recording/view.ts';

export interface Frame {
  readonly caption: string;
  /** `message`: one of the decisive messages. `verdict`: the last frame, with the proof. */
  readonly kind: 'event' | 'message' | 'verdict';
  /** The fields of a decisive message, or an empty text. */
  readonly fields: string;
  readonly view: View;
  readonly arrows: readonly Arrow[];
}
