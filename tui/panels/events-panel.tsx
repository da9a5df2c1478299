import { Box } from 'ink';
import { memo } from 'react';
import { clockTime } from '../../src/base/display/format.ts';
import { printable, wrap } from '../../src/base/display/text.ts';
import type { Followed } from '../../src/cluster/common/actions/followed.ts';
import { NIL_TEXT, type WriteFate } from '../../src/cluster/common/actions/write-fate.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { SelectionMark } from '../components/selection-mark.tsx';
import { shortestFate, shortFate } from '../explain/explain-write.ts';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { listedRecord, stepLines } from '../layout/step-lines.ts';
import { windowStart } from '../layout/window-start.ts';
import { beforeReply, fitRow, type Row, rowWidth, type Span, span } from '../pictures/rows.ts';
import { type EventLine, type EventLineKind, kindName, selectLines } from '../state/event-lines.ts';
import type { Glyphs, StyleName } from '../theme/theme.ts';

const KIND_STYLES: Readonly<Record<EventLineKind, StyleName>> = {
  election: 'candidate',
  leader: 'leader',
  'step-down': 'warning',
  vote: 'dim',
  crash: 'bad',
  restart: 'good',
  fault: 'warning',
  command: 'accent',
  snapshot: 'dim',
  repair: 'warning',
  membership: 'accent',
  kv: 'plain',
  alarm: 'bad',
  you: 'bold',
  step: 'plain',
  fate: 'bold',
};

/** Minimum widths of a panel that shows milliseconds, and the kind of each event. */
const EXACT_WIDTH = 60;
const KINDS_WIDTH = 90;
const KIND_WIDTH = 11;
/** Cells for the selection and the node, and for the mark of an outcome with its gaps. */
const NODE_WIDTH = 6;
const MARK_WIDTH = 4;
/** Cells before the further rows of a wrapped event. */
const MORE_INDENT = 3;

/** Nil is a failure for `cas`, but a success for `GETSET`. */
function successOf({ outcome }: WriteFate): 'succeeded' | 'failed' | 'nil' | 'unknown' {
  if (outcome.kind === 'replaced') return 'failed';
  if (outcome.kind === 'unknown' || outcome.result === undefined) return 'unknown';
  if (outcome.result.isError) return 'failed';
  return outcome.result.text === NIL_TEXT ? 'nil' : 'succeeded';
}

/** Returns the row of a write with its fate. In a short row, the fate shrinks, and the command is cut to make room for it. */
function fateRow(command: Span, fate: WriteFate, { ok, failed, unknown }: Glyphs, room: number): Row {
  const looks = {
    succeeded: [ok, 'good'],
    failed: [failed, 'bad'],
    unknown: [unknown, 'warning'],
    nil: ['-', 'warning'],
  } as const;
  const [mark, style] = looks[successOf(fate)];
  const fits = rowWidth([command]) + MARK_WIDTH + shortFate(fate).length <= room;
  const told = span(`  ${mark} ${fits ? shortFate(fate) : shortestFate(fate)}`, style);
  return [...fitRow([command], Math.max(0, room - rowWidth([told]))), told];
}

/** If the row is too short, the reply is shown without its position in the log and its latency. */
function outcomeOf(
  { kind, text: command, outcome, answer, reply }: EventLine,
  glyphs: Glyphs,
  room: number,
): Row {
  const text = command.length + answer.length + MARK_WIDTH > room ? (reply?.lines[0] ?? answer) : answer;
  if (outcome === 'done') return [span(`  ${glyphs.ok} ${text}`, 'good')];
  if (outcome === 'failed') return [span(`  ${glyphs.failed} ${text}`, 'bad')];
  if (outcome === 'unknown') return [span(`  ${glyphs.unknown} ${text}`, 'warning')];
  return kind === 'you' ? [span(` ${glyphs.starting}`, 'dim')] : [];
}

function textOf(line: EventLine, glyphs: Glyphs, room: number): Row {
  const text = span(line.text, KIND_STYLES[line.kind]);
  return line.outcome === 'unknown' && line.fate !== undefined
    ? fateRow(text, line.fate, glyphs, room)
    : beforeReply(text, outcomeOf(line, glyphs, room), room);
}

const sourceOf = ({ kind, node }: EventLine): string =>
  kind === 'you' || kind === 'fate' ? 'you' : node === null ? '' : `n${node}`;

const timeWidth = (width: number): number => (width >= EXACT_WIDTH ? 12 : 8);

const textRoom = (width: number): number =>
  width - timeWidth(width) - NODE_WIDTH - (width >= KINDS_WIDTH ? KIND_WIDTH : 0);

/** Returns the rows of an event: the first one beside its time, the others below. A long value of a command has no use there. */
function wholeRows(line: EventLine, glyphs: Glyphs, width: number, height: number): readonly Row[] {
  const room = textRoom(width);
  const text = span(line.text, KIND_STYLES[line.kind]);
  const outcome = outcomeOf(line, glyphs, room);
  if (line.fate !== undefined || rowWidth([text, ...outcome]) <= room) return [textOf(line, glyphs, room)];
  const [first = ''] = wrap(line.text, room);
  const rest = [{ ...text, text: line.text.slice(first.length) }, ...outcome]
    .filter(part => part.text.trim() !== '')
    .flatMap(part => wrap(part.text.trim(), width - MORE_INDENT).map(row => [span(row, part.style)]));
  if (rest.length >= height && (line.kind === 'you' || height === 1)) return [textOf(line, glyphs, room)];
  // The last row gets all remaining text, so that it ends with an ellipsis.
  const last = rest.slice(height - 2).flatMap(row => row.map(part => span(`${part.text} `, part.style)));
  const shown = rest.length < height ? rest : [...rest.slice(0, height - 2), last];
  return [[{ ...text, text: first }], ...shown];
}

/** Returns the rows of a line. Steps and the selected line are wrapped. The newest line is selected until the user scrolls. */
function rowsOf(
  line: EventLine,
  isSelected: boolean,
  glyphs: Glyphs,
  width: number,
  height: number,
): readonly Row[] {
  const room = textRoom(width);
  if (line.kind === 'step')
    return wrap(line.text, room)
      .slice(0, height)
      .map(text => [span(text)]);
  return isSelected ? wholeRows(line, glyphs, width, height) : [textOf(line, glyphs, room)];
}

/** Returns the first line that the panel shows, and the line after its last one. The selected line is among them. */
function shownRange(
  lines: readonly EventLine[],
  selected: number,
  height: number,
  rowCount: (at: number) => number,
): readonly [number, number] {
  let start = windowStart(selected, lines.length, height);
  let end = Math.min(lines.length, start + height);
  const rows = (): number => lines.slice(start, end).reduce((sum, _, at) => sum + rowCount(start + at), 0);
  while (rows() > height) {
    if (selected - start >= end - 1 - selected) start++;
    else end--;
  }
  return [start, end];
}

interface EventRowProps {
  readonly line: EventLine;
  readonly width: number;
  readonly height: number;
  readonly isSelected: boolean;
  readonly hasFocus: boolean;
  readonly isOfSelectedNode: boolean;
}

const EventRow = memo(function EventRow({
  line,
  width,
  height,
  isSelected,
  hasFocus,
  isOfSelectedNode,
}: EventRowProps) {
  const { glyphs } = useTheme();
  const time = clockTime(line.atMs).slice(0, timeWidth(width));
  const [first = [], ...more] = rowsOf(line, isSelected, glyphs, width, height);
  const indent = span(' '.repeat(line.kind === 'step' ? width - textRoom(width) : MORE_INDENT));
  return (
    <>
      <Box height={1} flexShrink={0}>
        <SelectionMark isSelected={isSelected && hasFocus} />
        <Cell width={time.length + 1} as="dim">
          {time}
        </Cell>
        <Cell width={4} as={isOfSelectedNode ? 'focus' : 'plain'}>
          {sourceOf(line)}
        </Cell>
        {width >= KINDS_WIDTH && (
          <Cell width={KIND_WIDTH} as="dim">
            {kindName(line.kind)}
          </Cell>
        )}
        <Spans row={first} />
      </Box>
      {more.length > 0 && <Picture rows={more.map(row => [indent, ...row])} />}
    </>
  );
});

/** The steps of the followed command or election, in full. The newest is last, and the oldest scroll out. */
function Steps({ record: { step, earlierSteps } }: { readonly record: Followed }) {
  const { width, height } = usePanel();
  const newest = stepLines(step.number, step.text, width).map(line => [span(line, 'bold')]);
  const room = Math.max(0, height - newest.length);
  const skipped = Math.max(0, earlierSteps.length - room);
  const earlier = earlierSteps.slice(skipped).flatMap((text, at) => stepLines(skipped + at + 1, text, width));
  const shown = earlier.slice(Math.max(0, earlier.length - room)).map(line => [span(line)]);
  const rows = [...shown, ...newest.slice(0, height)];
  const isCut = skipped > 0 || earlier.length + newest.length > height;
  return (
    <Panel about="step by step" note={isCut && span('all steps:', 'dim')}>
      <Picture rows={rows} />
    </Panel>
  );
}

/** Reports of the cluster, and commands with their replies. The newest is last. */
function EventList() {
  const { events, query, eventScroll, focus, node } = useAppState();
  const { width, height } = usePanel();
  const lines = selectLines(events.lines, query);
  const selected = lines.length - 1 - eventScroll;
  const { glyphs } = useTheme();
  const rowCount = (at: number): number => {
    const line = lines[at];
    return line === undefined || (line.kind !== 'step' && at !== selected)
      ? 1
      : rowsOf(line, at === selected, glyphs, width, height).length;
  };
  const [start, end] = shownRange(lines, selected, height, rowCount);
  const below = lines.length - end;
  const filters = [
    query.filter,
    query.node !== null && `n${query.node}`,
    query.text && `/${printable(query.text)}`,
  ];
  return (
    <Panel
      about={filters.filter(Boolean).join(' ')}
      note={below > 0 && span(`${below} newer below`, 'accent')}
    >
      {lines.slice(start, end).map((line, at) => (
        <Clickable
          key={line.id}
          click={{ select: { eventScroll: lines.length - 1 - start - at } }}
          height={rowCount(start + at)}
          flexDirection="column"
        >
          <EventRow
            line={line}
            width={width}
            height={height}
            isSelected={start + at === selected}
            hasFocus={focus === 'events'}
            isOfSelectedNode={line.node === node}
          />
        </Clickable>
      ))}
    </Panel>
  );
}

export function EventsPanel() {
  const record = listedRecord(useAppState());
  return record === null ? <EventList /> : <Steps record={record} />;
}
