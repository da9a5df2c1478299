/**
 * Findings as workflow commands of GitHub Actions, which shows them at the source line of the call.
 *
 * @module
 */

import { isAbsolute, relative, resolve } from 'node:path';
import { LISTED } from '../verdict/status.ts';
import { PASSED_ON_TITLE } from '../verdict/titles.ts';
import type { TryResult } from './try-result.ts';
import { passedOnSites } from './try-result.ts';

const escaped = (text: string, special: RegExp): string => text.replace(special, encodeURIComponent);

/** Splits `file:line`. */
export function placeIn(source: string): { readonly file: string; readonly line: string } {
  const at = source.lastIndexOf(':');
  return { file: source.slice(0, at), line: source.slice(at + 1) };
}

/** Returns the source line of the failure; null if it is not known. */
export const sourceOf = ({ findings: [first], failedSites, ok }: TryResult): string | null =>
  ok
    ? null
    : ((first?.calls[0] ?? first?.aim)?.source ??
      failedSites.find(({ site }) => site === first?.site)?.source ??
      null);

/** GitHub wants paths from the root of the repository, also if the step runs in another folder. */
function pathFrom(root: string | undefined, file: string): string {
  const path = root === undefined ? file : relative(root, resolve(file));
  return path.startsWith('..') || isAbsolute(path) ? file : path;
}

/** @param root folder of the repository */
export function annotationsOf(result: TryResult, root?: string): readonly string[] {
  const annotation = (
    level: 'error' | 'warning',
    source: string | null | undefined,
    text: string,
  ): readonly string[] => {
    if (source == null) return [];
    const { file, line } = placeIn(source);
    return [
      `::${level} file=${escaped(pathFrom(root, file), /[%\r\n:,]/g)},line=${line},title=raftkv try::${escaped(text, /[%\r\n]/g)}`,
    ];
  };
  return [
    ...result.findings
      .filter(({ status }) => status !== 'accepted')
      .flatMap(({ status, calls, aim, text }) =>
        annotation(status === LISTED ? 'warning' : 'error', (calls[0] ?? aim)?.source, text),
      ),
    ...passedOnSites(result).flatMap(({ site, source }) =>
      annotation('warning', source, `${PASSED_ON_TITLE} ${site}`),
    ),
  ];
}
