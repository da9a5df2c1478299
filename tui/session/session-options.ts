/**
 * What a session of the terminal program is started with.
 *
 * @module
 */
import type { ClientAccess } from '../../src/base/config/client-access.ts';
import type { Script } from '../../src/cluster/chaos/script/script.ts';
import type { HistoryFile } from '../prompt/history-file.ts';
import type { SessionSource } from '../start/open-cluster.ts';
import type { Look } from '../state/look.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import type { Settings } from '../state/settings.ts';
import type { SessionFacts } from '../state/state.ts';
import type { CastFile } from '../terminal/cast-file.ts';
import type { Themes } from '../theme/theme.ts';

export interface SessionOptions {
  readonly source: SessionSource;
  /** Warning that the first screen shows. */
  readonly note: string | null;
  readonly facts: SessionFacts;
  readonly access: ClientAccess;
  /** Recording of the screen; null: the screen is not recorded. */
  readonly cast: CastFile | null;
  readonly themes: Themes;
  readonly look: Look;
  readonly settings: Settings;
  /** Mistakes in the settings file, and the path of this file. */
  readonly mistakes: readonly string[];
  readonly settingsFile: string;
  readonly language: CommandLanguage;
  readonly history: HistoryFile;
  /** Script to run once there is a leader, and the name to show for it. */
  readonly script: Script | null;
  readonly scriptName: string;
  /** Trace file of the cluster, to which the captions of the tour are added; null: there is no trace. */
  readonly traceFile: string | null;
  /** Whether the screen puts automatic load on its cluster and checks continuously that no write is lost. */
  readonly isProven: boolean;
}
