/**
 * Names the lines of a script that a run has ignored or has never reached.
 *
 * @module
 */
import { plainCount } from '../../../base/text/count.ts';
import type { Script } from './script.ts';

export type SkippedLines = { readonly line: number } & (
  | { readonly kind: 'ignored-nodes'; readonly wanted: number; readonly members: number }
  | { readonly kind: 'ignored-config'; readonly key: string }
  | { readonly kind: 'unreached'; readonly lastLine: number }
);

export function* ignoredLines(
  { nodes, nodesLine = 1, settings }: Script,
  members: number,
  ignoresConfig: boolean,
): Iterable<SkippedLines> {
  if (nodes !== null && nodes !== members)
    yield { kind: 'ignored-nodes', line: nodesLine, wanted: nodes, members };
  if (ignoresConfig) for (const { line, key } of settings) yield { kind: 'ignored-config', line, key };
}

export function unreachedLines([line, ...later]: readonly number[]): readonly SkippedLines[] {
  return line === undefined ? [] : [{ kind: 'unreached', line, lastLine: later.at(-1) ?? line }];
}

export function skippedText(note: SkippedLines): string {
  switch (note.kind) {
    case 'ignored-nodes':
      return `line ${note.line}: \`nodes ${note.wanted}\` was ignored, because the cluster has ${plainCount(note.members, 'node')}`;
    case 'ignored-config':
      return `line ${note.line}: \`config ${note.key}\` was ignored, because the script has not started this cluster`;
    case 'unreached':
      return `line ${note.line}${note.lastLine === note.line ? '' : ` to line ${note.lastLine}`}: never ran`;
  }
}
