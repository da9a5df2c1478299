/**
 * Derives the limits for commands and scripts of clients from a config.
 *
 * @module
 */
import type { ClusterConfig } from '../../../base/config/cluster-config.ts';
import type { Limits } from '../../../store/kv/limits.ts';

export function clientLimits(
  config: Pick<ClusterConfig, 'maxKeyBytes' | 'maxValueBytes' | 'maxScriptSteps' | 'maxScriptMb'>,
): Required<Limits> {
  const { maxKeyBytes, maxValueBytes, maxScriptSteps, maxScriptMb } = config;
  return {
    keyBytes: maxKeyBytes,
    valueBytes: maxValueBytes,
    script: { steps: maxScriptSteps, bytes: maxScriptMb * 1024 * 1024 },
  };
}
