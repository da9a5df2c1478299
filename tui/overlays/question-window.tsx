import { Box, Text } from 'ink';
import { printable } from '../../src/base/display/text.ts';
import { KeyHint } from '../components/key-hint.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState } from '../hooks/use-app-state.ts';
import { yesKey } from '../keys/keys.ts';
import type { OverlayProps } from './overlay-props.ts';
import { Window, withoutSlivers } from './window.tsx';

const WIDTH = 72;

/** A question with its possible answers. Other keys have no effect until the user answers. */
export function QuestionWindow({ mode: { question, ignored }, area }: OverlayProps<'confirm' | 'offer'>) {
  const yes = yesKey(useAppState());
  return (
    <Window title="Question" width={withoutSlivers(WIDTH, area.width)}>
      <Text bold>{printable(question)}</Text>
      <Box marginTop={1} columnGap={3}>
        <KeyHint name={yes} does="yes" />
        <KeyHint name="n" does="no" />
        {ignored === undefined ? (
          <Styled as="dim">other keys wait for the answer</Styled>
        ) : (
          <Styled as="warning" inverse>{` ${printable(ignored)} does nothing: ${yes} or n? `}</Styled>
        )}
      </Box>
    </Window>
  );
}
