import { stripVTControlCharacters } from 'node:util';
import { renderToString } from 'ink';
import { asciiOutput } from '../terminal/ascii-output.ts';
import { Screen, type ScreenProps } from './screen.tsx';

/** Renders one screen as text without colours. */
export function screenText(props: ScreenProps): string {
  const output = renderToString(<Screen {...props} />, { columns: props.state.columns });
  const text = stripVTControlCharacters(output).replace(/ +$/gm, '').trimEnd();
  return props.theme.ascii ? asciiOutput(text) : text;
}
