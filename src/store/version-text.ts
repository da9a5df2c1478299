/**
 * The output of `--version`.
 *
 * @module
 */
import { programVersion } from '../base/config/program-version.ts';
import { NEWEST_LEVEL } from './kv/level.ts';

/** The version has a line of its own, for scripts that read it. The level tells which data directories this program opens. */
export const versionText = (): string => `${programVersion()}\nhighest format level: ${NEWEST_LEVEL}`;
