import { clusterAfter } from '../../src/base/display/clusters.ts';
import { lastCells, printable } from '../../src/base/display/text.ts';
import { Styled } from '../components/styled.tsx';
import { useAppState } from '../hooks/use-app-state.ts';
import type { Line } from '../state/prompt/line-editor.ts';

/** Minimum number of cells that stay visible to the right of the cursor in a long line. */
const AFTER_CURSOR = 8;

interface TextInputProps {
  readonly label: string;
  readonly line: Line;
  /** Completion that is shown after the end of the line. */
  readonly suggestion?: string;
}

/** An input line with its cursor. If the line is too long, the text on the left scrolls out. */
export function TextInput({ label, line: { text, cursor }, suggestion = '' }: TextInputProps) {
  const room = useAppState().columns - label.length;
  // A character may consist of many code units, and a code unit takes at most eight cells when it is escaped.
  const before = lastCells(
    printable(text.slice(Math.max(0, cursor - 8 * room), cursor)),
    room - AFTER_CURSOR,
  );
  const isAtEnd = cursor >= text.length;
  const rest = isAtEnd ? suggestion : text.slice(cursor);
  const next = clusterAfter(rest, 0);
  const style = isAtEnd ? 'dim' : 'plain';
  return (
    <Styled>
      <Styled as="key">{label}</Styled>
      {before}
      <Styled as={style} inverse>
        {printable(rest.slice(0, next)) || ' '}
      </Styled>
      <Styled as={style}>{printable(rest.slice(next, next + room))}</Styled>
    </Styled>
  );
}
