import { Box } from 'ink';
import { printable } from '../../src/base/display/text.ts';
import { maskLogin } from '../../src/base/text/secrets.ts';
import { KeyHint } from '../components/key-hint.tsx';
import { Line } from '../components/line.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState } from '../hooks/use-app-state.ts';
import { yesKey } from '../keys/keys.ts';
import { isRecorded } from '../state/cursor.ts';
import { filteredList } from '../state/state.ts';
import { CommandLine } from './command-line.tsx';
import { TextInput } from './text-input.tsx';

/** The last row, where the user types. */
export function Prompt() {
  const state = useAppState();
  const { mode, focus, line, columns, word } = state;
  switch (mode.kind) {
    case 'prompt':
      return <CommandLine />;
    case 'confirm':
    case 'offer':
      return (
        <Line as="warning" inverse>
          {` ${yesKey(state)} or n? `}
        </Line>
      );
    case 'filter': {
      const list = filteredList(focus);
      return (
        <Line>
          <TextInput label={` filter ${list === 'store' ? 'keys' : list} /`} line={mode.line} />
        </Line>
      );
    }
    case 'reverse-search':
      return (
        <Line>
          <Styled as="accent">{`search back "${printable(mode.query)}": `}</Styled>
          {printable(maskLogin(line.text).slice(0, columns))}
        </Line>
      );
    case 'panels':
    case 'menu':
    case 'calls':
    case 'help':
    case 'text':
      if (word?.waiting) {
        return (
          <Line>
            <Styled as="accent">{` ${word.waiting} `}</Styled>
            <Styled as="dim">{' keep typing for a command, or wait for the key to act'}</Styled>
          </Line>
        );
      }
      return (
        <Box height={1} flexShrink={0} paddingRight={1} justifyContent="space-between">
          <Box columnGap={1}>
            <Styled as="dim">Press</Styled>
            <KeyHint
              name=":"
              does={isRecorded(state) ? 'to type goto and a time' : 'to begin a command'}
              as="dim"
            />
          </Box>
          {state.view === 'tables' && <KeyHint name="V" does="overview" as="dim" />}
        </Box>
      );
  }
}
