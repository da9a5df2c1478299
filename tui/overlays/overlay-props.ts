import type { Size } from '../layout/frame-size.ts';
import type { Mode } from '../state/state.ts';

export interface OverlayProps<Kind extends Mode['kind']> {
  readonly mode: Extract<Mode, { readonly kind: Kind }>;
  /** The size of all panels together. */
  readonly area: Size;
}
