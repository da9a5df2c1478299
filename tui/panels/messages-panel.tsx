import { Box } from 'ink';
import { clockTime } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import {
  fateText,
  isLost,
  isRoutine,
  messageText,
  numberOf,
  type SeenMessage,
} from '../../src/explain/view/messages.ts';
import { isForeign } from '../../src/explain/view/status-facts.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { SelectionMark } from '../components/selection-mark.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { windowStart } from '../layout/window-start.ts';
import { span } from '../pictures/rows.ts';
import { isRecorded } from '../state/cursor.ts';
import { selectedMessage, shownMessages } from '../state/lists/message-list.ts';
import type { State } from '../state/state.ts';
import type { StyleName } from '../theme/theme.ts';

/** Minimum widths of a panel that shows the term of each message, and its time. */
const TERM_WIDTH = 90;
const TIME_WIDTH = 64;

const RAFT = { link: 6, kind: 19, fate: 20 };
/** Column widths for messages of external programs, whose ends are names such as `c12→n0` or `n0→lin-kv`. */
const PROGRAM = { link: 10, kind: 19, fate: 20 };
const NARROW_PROGRAM = { link: 8, kind: 13, fate: 12 };

function kindStyle(kind: string): StyleName {
  if (isRoutine(kind)) return 'dim';
  if (kind.startsWith('RequestVote') || kind.startsWith('PreVote')) return 'candidate';
  return kind.startsWith('Append') ? 'plain' : 'accent';
}

function MessageRow({
  message,
  isSelected,
}: {
  readonly message: SeenMessage;
  readonly isSelected: boolean;
}) {
  const { messages } = useAppState();
  const { glyphs } = useTheme();
  const { width } = usePanel();
  const { kind, from, to, fields, fate } = message;
  // Messages of external programs name their sender and receiver, which may also be clients.
  const isProgram = fields.src !== undefined;
  const ends = isProgram ? [fields.src, fields.dest] : [from, to];
  const widths = isProgram ? (width < TERM_WIDTH ? NARROW_PROGRAM : PROGRAM) : RAFT;
  const mark = isLost(message) ? glyphs.failed : fate === 'held' ? glyphs.starting : ' ';
  return (
    <Clickable click={{ select: { message: message.sequence } }}>
      <SelectionMark isSelected={isSelected} />
      {width >= TIME_WIDTH && (
        <Cell width={13} as="dim">
          {clockTime((messages?.epochMs ?? 0) + message.atMs)}
        </Cell>
      )}
      <Cell width={widths.link} as={isSelected ? 'focus' : 'plain'}>
        {printable(ends.join(glyphs.arrow))}
      </Cell>
      <Cell width={widths.kind} as={kindStyle(kind)}>
        {printable(kind)}
      </Cell>
      {width >= TERM_WIDTH && !isProgram && (
        <Cell width={9} as="dim">{`term ${numberOf(message, 'term')}`}</Cell>
      )}
      <Box flexGrow={1} flexBasis={0} marginRight={1}>
        <Spans row={[span(printable(messageText(message)))]} />
      </Box>
      <Cell width={widths.fate} as={isLost(message) ? 'bad' : fate === 'held' ? 'warning' : 'dim'}>
        {`${mark} ${fateText(message)}`}
      </Cell>
    </Clickable>
  );
}

function emptyText(state: State): string {
  const { status, messages, link, messageFilter } = state;
  if (isRecorded(state) && !isForeign(status)) return 'a recording contains no messages';
  if (messages === null) return 'reading …';
  if (messages.problem !== '') return messages.problem;
  // The router records messages only while somebody watches them.
  const none = 'no message since this panel opened';
  if (messageFilter !== 'all') return `${none}: ${messageFilter}`;
  const leader = status?.leader ?? null;
  const isBetweenFollowers =
    leader !== null && !isForeign(status) && leader !== link.from && leader !== link.to;
  return isBetweenFollowers ? `${none}: followers mostly talk to the leader` : none;
}

/** The last messages between two nodes in both directions, with the content and the fate of each. */
export function MessagesPanel() {
  const state = useAppState();
  const { arrow } = useTheme().glyphs;
  const { height } = usePanel();
  const { from, to } = state.link;
  const shown = shownMessages(state);
  const selected = selectedMessage(state)?.sequence;
  const at =
    state.message === null ? shown.length - 1 : shown.findIndex(({ sequence }) => sequence === selected);
  const start = windowStart(at, shown.length, height);
  const link =
    from === to ? `n${from}, its clients and services` : `${from}${arrow}${to} and ${to}${arrow}${from}`;
  const isPaused = state.message !== null && shown.length > 0;
  return (
    <Panel
      chosen={`${link} ${state.messageFilter}`}
      note={isPaused && span('paused; G shows the newest', 'accent')}
    >
      {shown.length === 0 && <Line as="dim">{` ${emptyText(state)}`}</Line>}
      {shown.slice(start, start + height).map(message => (
        <MessageRow key={message.sequence} message={message} isSelected={message.sequence === selected} />
      ))}
    </Panel>
  );
}
