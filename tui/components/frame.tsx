import { Box, type BoxProps, Spacer } from 'ink';
import type { PropsWithChildren } from 'react';
import { useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { type Row, type Span, span } from '../pictures/rows.ts';
import type { StyleName } from '../theme/theme.ts';
import { FitRow } from './fit-row.tsx';
import { Styled } from './styled.tsx';
import { useMouseArea } from './use-mouse-area.ts';

const SPACE = span(' ');

interface FrameProps extends BoxProps {
  readonly title: Row;
  /** Text at the right end of the upper edge. It is left out if there is no room. */
  readonly note?: Span | false | undefined;
  /** Text in the upper right corner. */
  readonly corner?: string;
  readonly edge: StyleName;
  /** Heavy lines show where the keys go, also without colours. */
  readonly isHeavy?: boolean;
}

/** A bordered box with a title in its upper edge. */
export function Frame(props: PropsWithChildren<FrameProps>) {
  const { title, note, corner, edge, isHeavy = false, children, ...box } = props;
  const { borders, styles } = useTheme();
  const ref = useMouseArea();
  const { color, dimColor = false } = styles[edge];
  return (
    <Box flexDirection="column" flexShrink={0} {...box} ref={ref}>
      <Box
        flexGrow={1}
        flexDirection="column"
        paddingX={1}
        overflowY="hidden"
        borderStyle={isHeavy ? borders.heavy : borders.light}
        borderDimColor={dimColor}
        {...(color === undefined ? {} : { borderColor: color })}
      >
        {children}
      </Box>
      <Box position="absolute" width="100%" paddingX={2}>
        <FitRow flexGrow={1} flexBasis={0}>
          <Spans row={[SPACE, ...title, SPACE]} />
          <Spacer />
          {note ? <Spans row={[SPACE, note, SPACE]} /> : null}
        </FitRow>
        {corner === undefined ? null : <Styled as={edge}>{`[${corner}]`}</Styled>}
      </Box>
    </Box>
  );
}
