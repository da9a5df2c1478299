/** Describes the end of each step of a figure in a few lines of text. */
import { termIn } from '../../../src/explain/view/log-columns.ts';
import type { LiveNode, LiveView } from '../../../tools/lab/session/lab-view.ts';
import type { Playback } from '../../../tools/lab/session/playback.ts';

/** Returns the picture at the end of each step. */
export const endsOf = ({ steps, views }: Playback): readonly LiveView[] =>
  steps.flatMap(
    (_, at) =>
      views.findLast(({ atMs }) => atMs <= (steps[at + 1]?.fromMs ?? Number.POSITIVE_INFINITY)) ?? [],
  );

/** An entry is `term:command`, in brackets while the node does not know that it is committed. */
function nodeText(node: LiveNode): string {
  const entries = node.entries.map(({ index, commands, changes }) => {
    const content =
      changes?.map(({ kind, node: member }) => `${kind}-${member}`).join() ??
      commands[0]?.slice(1).join('=') ??
      'no-op';
    const text = `${termIn(node, index)}:${content}`;
    return index <= node.commit ? text : `(${text})`;
  });
  const log = [...(node.snapshot > 0 ? [`snapshot-${node.snapshot}`] : []), ...entries].join(' ');
  return `    n${node.node} ${node.role} t${node.term} data ${node.value ?? '–'} | ${log}`.trimEnd();
}

export function figureText(playback: Playback): string {
  const lines = endsOf(playback).flatMap(({ nodes, calls }, at) => [
    `  ${playback.steps[at]?.caption}`,
    ...nodes.map(nodeText),
    ...calls
      .slice(-1)
      .map(({ client, text, end }) => `    ${client}: ${text} → ${end?.result.text ?? 'waits'}`),
  ]);
  return lines.join('\n');
}
