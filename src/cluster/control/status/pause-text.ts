/**
 * Describes a CLIENT PAUSE for the status and the log.
 *
 * @module
 */
import type { PauseStatus } from '../../../contract/status/status.ts';

export const pauseText = ({ mode, leftMs }: PauseStatus): string =>
  `CLIENT PAUSE holds ${mode === 'all' ? 'reads and writes' : 'writes'} for ${Math.ceil(leftMs / 100) / 10} s, or until CLIENT UNPAUSE`;
