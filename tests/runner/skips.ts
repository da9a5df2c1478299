/**
 * Finds tests that were skipped although they should have run. With `--no-skips`, each such file fails, so that CI notices a program that it
 * could not install.
 *
 * @module
 */
import type { Result } from './result.ts';

/** What a machine may lack although CI has installed all programs: the files, each with the reason that it prints after "skipped: ". */
const MAY_SKIP: Readonly<Record<string, string>> = {
  // A container may lack these.
  'e2e/damaged-disks.test.ts': 'mounting a small file system needs root',
  'e2e/rebuild-space.test.ts': 'mounting a small file system needs root',
  'e2e/endurance/full-volume.long.test.ts': 'mounting a small file system needs root',
  'e2e/deployment/hosts.test.ts': 'needs network namespaces',
  'e2e/deployment/nat.test.ts': 'needs network namespaces',
  'e2e/deployment/small-container.long.test.ts': 'needs root and control groups for memory',
  'ops/metrics/alerts.test.ts': 'needs network namespaces',
  // Neither Debian nor conda-forge has this library.
  'tools/try/proxy/same-findings.test.ts': 'needs walrus',
};

export const FORBIDDEN_SKIP = 'skipped a test, but is not listed in tests/runner/skips.ts';

/** Returns the result as a failure if its file skipped something for a reason that is not on the list. */
export function forbidSkips(result: Result): Result {
  const reasons = result.output.match(/(?<=^skipped: ).*/gm) ?? [];
  const hasSkipped = result.skipped > 0 || reasons.length > 0;
  const listed = MAY_SKIP[result.file];
  const isListed =
    listed !== undefined && reasons.length > 0 && reasons.every(each => each.startsWith(listed));
  if (!hasSkipped || isListed || result.verdict !== '') return result;
  return { ...result, failed: 1, verdict: FORBIDDEN_SKIP };
}
