/**
 * Reads input as the program does: the splitter takes the bytes, and Ink decodes the keys.
 *
 * @module
 */
import { type InputEvent, InputSplitter, type KeyBytes, type KeyPress } from '../../tui/terminal/input.ts';
import { stateWith } from './fixtures.ts';
import { type RunningApp, runApp } from './screen-lines.ts';

export type ReadEvent = Exclude<InputEvent, KeyBytes>;

const pressed: KeyPress[] = [];
let app: RunningApp | null = null;
// Ink unmounts at this event, which also ends each file of a shared test process.
process.on('beforeExit', () => {
  app = null;
});

function decoded(events: readonly InputEvent[]): ReadEvent[] {
  return events.flatMap((event): ReadEvent[] => {
    if (event.kind !== 'bytes') return [event];
    app ??= runApp(stateWith([]), { onKey: key => pressed.push(key) });
    app.keys.send(event.bytes);
    return pressed.splice(0);
  });
}

export class KeyReader {
  readonly splitter = new InputSplitter();
  readonly push = (chunk: string): ReadEvent[] => decoded(this.splitter.push(chunk));
  readonly flush = (): ReadEvent[] => decoded(this.splitter.flush());
  readonly giveUp = (): ReadEvent[] => decoded(this.splitter.giveUp());
}
