/** @module Facts for the report of a run: when, by which version, on which machine and with which settings it was made. */
import { programVersion } from '../../base/config/program-version.ts';
import { describeMachine, type RunMetadata } from '../run-metadata.ts';

export const runMetadataOf = (startedAt: Date, settings: RunMetadata['settings']): RunMetadata => ({
  startedAt: startedAt.toISOString(),
  version: programVersion(),
  machine: describeMachine(),
  settings,
});
