import { printable } from '../../src/base/display/text.js';
import { maskLogin } from '../../src/base/text/secrets.js';
import { Line } from '../components/line.js';
import { Styled } from '../components/styled.js';
import { useAppState } from '../hooks/use-app-state.js';
import { yesKey } from '../keys/keys.js';
import { filteredList } from '../state/state.js';
import { CommandLine } from './command-line.js';
import { PanelNames } from './panel-names.js';
import { ResultLine } from './result-line.js';
import { TextInput } from './text-input.js';

/** The row for input. If nothing is typed, a small screen uses it for the last reply. */
export function Prompt({ hasResultLine }: { readonly hasResultLine: boolean }) {
  const state = useAppState();
  const { mode, focus, line, toast, columns, word } = state;
  switch (mode.kind) {
    case 'prompt':
      return <CommandLine hasResultLine={hasResultLine} />;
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
      if (!hasResultLine && toast !== null) return <ResultLine width={columns} />;
      return <PanelNames />;
  }
}
