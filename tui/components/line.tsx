import { Box } from 'ink';
import { Styled, type StyledProps } from './styled.tsx';

/** One row of text. It keeps its height when it is empty. */
export function Line(props: StyledProps) {
  return (
    <Box height={1} flexShrink={0}>
      <Styled {...props} />
    </Box>
  );
}
