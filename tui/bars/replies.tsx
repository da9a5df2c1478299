import { Picture } from '../components/picture.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { MORE_INDENT, type ReplyLine, replyLines } from '../layout/reply-lines.ts';
import { type Row, span } from '../pictures/rows.ts';
import type { Glyphs } from '../theme/theme.ts';

const LOOKS = {
  good: ['ok', 'good'],
  bad: ['failed', 'bad'],
  unknown: ['unknown', 'warning'],
  waiting: [null, 'accent'],
  note: [null, 'dim'],
} as const;

function rowsOf({ kind, call, line, text, more = [] }: ReplyLine, glyphs: Glyphs): readonly Row[] {
  const [mark, style] = LOOKS[kind];
  const first = [
    span(call === undefined ? ' ' : ` ${call.client} ${glyphs.arrow} ${call.target}  `),
    span(line, 'bold'),
    span(line && (kind === 'waiting' ? '  ' : ` ${glyphs.arrow} `), 'dim'),
    span(mark === null ? text : `${glyphs[mark]} ${text}`, style),
  ];
  return [first, ...more.map(rest => [span(' '.repeat(MORE_INDENT) + rest, style)])];
}

/** What the clients were told, and the reply to the last command. */
export function Replies() {
  const { glyphs } = useTheme();
  return <Picture rows={replyLines(useAppState()).flatMap(line => rowsOf(line, glyphs))} />;
}
