/**
 * Starts Ink. Load this module with `loadApp`.
 *
 * @module
 */
import chalk from 'chalk';
import { Box, render } from 'ink';
import type { FullScreen } from '../ink-workarounds/full-screen.ts';
import type { KeyStream } from '../ink-workarounds/key-stream.ts';
import { MouseAreas } from '../ink-workarounds/mouse-areas.ts';
import type { Pointed } from '../state/pointed.ts';
import { App, type AppProps } from './app.tsx';

export { screenText } from './screen-text.tsx';

export interface MountOptions extends AppProps {
  readonly stdin: KeyStream;
  readonly stdout: FullScreen;
  /** Receives an error that a component has thrown. */
  readonly onError: (error: unknown) => void;
}

export interface MountedApp {
  readonly pointedAt: (column: number, row: number) => Pointed;
  readonly unmount: () => void;
}

export function mount({ stdin, stdout, onError, ...props }: MountOptions): MountedApp {
  // The theme has chosen colours that the terminal can show. Without colours, it still needs bold and inverse text.
  chalk.level = 3;
  const areas = new MouseAreas();
  const { unmount, waitUntilExit } = render(
    <Box ref={areas.setRoot}>
      <App {...props} />
    </Box>,
    {
      stdin: stdin as unknown as NodeJS.ReadStream,
      stdout: stdout as unknown as NodeJS.WriteStream,
      // With this option, Ink writes each frame whole and at once, also in CI. The store limits the number of frames.
      debug: true,
      interactive: true,
      onRender: () => {
        areas.forget();
        props.store.drawn();
      },
      exitOnCtrlC: false,
      patchConsole: false,
      // Screen readers have `--plain`.
      isScreenReaderEnabled: false,
    },
  );
  waitUntilExit().catch(onError);
  return {
    pointedAt: (column, row) => areas.pointedAt(column, row),
    unmount: () => unmount(),
  };
}
