import { Box } from 'ink';
import { storedText } from '../../src/base/display/text.ts';
import type { Followed } from '../../src/cluster/common/actions/followed.ts';
import { messageName } from '../../src/cluster/common/reasons/step-text.ts';
import { Picture } from '../components/picture.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { barLines } from '../layout/step-lines.ts';
import { type Row, rowWidth, span, type View } from '../pictures/rows.ts';
import { NEXT_EVENT } from '../state/following.ts';
import { shownJobs } from '../state/jobs.ts';

/** The name of what is followed, and its milestones. A narrow screen shows only the milestones. */
function milestoneRow({ subject, milestones }: Followed, { theme: { glyphs } }: View, width: number): Row {
  const name = span(`${'command' in subject ? storedText(subject.command) : subject.kind}  `, 'key');
  const rowWith = (gap: string): Row =>
    milestones.map(({ name: milestone, isReached }) =>
      isReached
        ? span(`${glyphs.ok}${gap}${milestone} ${gap}`, 'good')
        : span(`${glyphs.none}${gap}${milestone} ${gap}`, 'dim'),
    );
  return (
    [
      [name, ...rowWith(' ')],
      [name, ...rowWith('')],
    ].find(row => rowWidth(row) <= width) ?? rowWith('')
  );
}

/** Says what the next press of the key will do. */
function outlook({ inFlight: [next], isOver, step }: Followed, { state }: View): string {
  if (shownJobs(state).some(({ line }) => line === NEXT_EVENT)) return 'Time passes until something happens.';
  if (isOver) return 'That was the last step.';
  if (next !== undefined) return `Next: ${messageName(next)}.`;
  const isStranded = step.facts.some(({ kind }) => kind === 'stranded');
  return isStranded ? 'Next: time passes. H heals all links, and r revives a node.' : 'Next: time passes.';
}

/** Explains the write, read or election that the user follows: its milestones, what comes next, and its last step if no panel has it. */
export function FollowBar({ record }: { readonly record: Followed }) {
  const view = { state: useAppState(), theme: useTheme() };
  const width = view.state.columns - 2;
  const rows = [
    milestoneRow(record, view, width),
    ...barLines(view.state, record).map(line => [span(line, 'bold')]),
    [span(outlook(record, view), 'dim')],
  ];
  return (
    <Box height={rows.length} flexShrink={0} paddingX={1} flexDirection="column">
      <Picture rows={rows} />
    </Box>
  );
}
