/**
 * Reads the script of an experiment as `raftkv run` reads a file.
 *
 * @module
 */
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';
import { scriptOfText } from '../../../src/cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';

/** @param nodes for a script that does not set their number @throws UnusableFile or ConfigError with the line of each mistake */
export const readScriptText = (text: string, nodes?: number): ScriptFile =>
  scriptOfText('script', text, { config: LOCAL_CONFIG, nodes });
