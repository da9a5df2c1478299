import { Spacer } from 'ink';
import { maskLogin } from '../../src/base/text/secrets.ts';
import { TOO_LONG } from '../actions/prompt-input.ts';
import { FitRow } from '../components/fit-row.tsx';
import { Line } from '../components/line.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useLanguage } from '../hooks/use-app-state.ts';
import { MAX_ASSISTED_LINE } from '../state/prompt/line-editor.ts';
import { suggestionFor } from '../state/suggestion.ts';
import { TextInput } from './text-input.tsx';

/** Commands to begin with. */
const OFFERED = [
  'try: help',
  ', set KEY VALUE',
  ', get KEY',
  ', kill leader',
  ', revive all',
  ', heal',
  ', partition minority',
  ', status',
];

/** The typed command, and on the right as much help as fits. */
export function CommandLine() {
  const state = useAppState();
  const { line, status, facts } = state;
  const language = useLanguage();
  if (state.isLineTooLong) return <Line as="bad">{` ${TOO_LONG}`}</Line>;
  const hint =
    line.text.length > MAX_ASSISTED_LINE
      ? null
      : language.hint(line.text, status?.nodes.length ?? facts.nodes, status?.messageTypes);
  const suggestion = maskLogin(line.text + suggestionFor(state)).slice(line.text.length);
  const input = (
    <TextInput label=": " line={{ ...line, text: maskLogin(line.text) }} suggestion={suggestion} />
  );
  return (
    <FitRow flexShrink={0}>
      {input}
      <Spacer />
      {line.text === ''
        ? OFFERED.map(text => (
            <Styled key={text} as="dim">
              {text}
            </Styled>
          ))
        : hint !== null && (
            <>
              <Styled as={hint.isError ? 'bad' : 'accent'}>{` ${hint.usage}  `}</Styled>
              <Styled as="dim">{hint.summary}</Styled>
            </>
          )}
    </FitRow>
  );
}
