import { Box } from 'ink';
import { useAppState, useTheme } from '../hooks/use-app-state.js';
import { Spans } from '../ink-workarounds/spans.js';
import { beforeReply, type Row, rowWidth, span } from '../pictures/rows.js';
import type { Toast } from '../state/state.js';
import type { Glyphs } from '../theme/theme.js';

/** If there is no room for both, the reason of a failure is shown without the command. */
function toastRow({ kind, line, text, shortText = text }: Toast, glyphs: Glyphs, room: number): Row {
  const command = line === '' ? [] : [span(`${line} `, 'bold'), span(`${glyphs.arrow} `, 'dim')];
  if (kind === 'note') return [...command, span(text, 'dim')];
  const done = span(`${glyphs.ok} ${text}`, 'good');
  if (kind === 'good')
    return line === ''
      ? [done]
      : beforeReply(span(line, 'bold'), [span(` ${glyphs.arrow} `, 'dim'), done], room);
  const row = [...command, span(`${glyphs.failed} ${text}`, 'bad')];
  return rowWidth(row) <= room ? row : [span(`${glyphs.failed} ${shortText}`, 'bad')];
}

/** The reply to the last command. */
export function ResultLine({ width }: { readonly width: number }) {
  const { toast } = useAppState();
  const { glyphs } = useTheme();
  const reply = toast === null ? [] : toastRow(toast, glyphs, width - 1);
  return (
    <Box height={1} width={width} flexShrink={0} paddingLeft={1}>
      <Spans row={reply} />
    </Box>
  );
}
