/**
 * Copies text from the screen to the clipboard, and writes files. The result is shown as a message.
 *
 * @module
 */

import { count } from '../../src/base/display/format.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { writeOutputFile } from '../../src/base/text/output-file.ts';
import type { pageOfPast } from '../activities/page/past-page.ts';
import { loadApp } from '../app/load-app.ts';
import type { ScreenProps } from '../app/screen.tsx';
import type { FullScreen } from '../ink-workarounds/full-screen.ts';
import { shownLine } from '../state/event-lines.ts';
import type { Toast } from '../state/state.ts';

const reported = (kind: Toast['kind'], text: string): Toast => ({ kind, line: '', text });

const failed = (error: unknown): Toast => reported('bad', messageOf(error));

export async function copyOut(text: string, screen: FullScreen): Promise<Toast> {
  const lines = text.split('\n');
  try {
    const { copyText } = await import('../terminal/clipboard.ts');
    const where = await copyText(text, process.env, sequence => screen.send(sequence));
    return reported(
      'good',
      `copied ${where}: ${lines.length === 1 ? shownLine(text) : count(lines.length, 'line')}`,
    );
  } catch (error) {
    return failed(error);
  }
}

/** Writes a new file in the working directory. @param what name of the content in the message to the user */
async function fileOut(what: string, ending: string, make: () => string | Promise<string>): Promise<Toast> {
  const file = `raftkv-${new Date().toISOString().replace(/[:.]/g, '-')}.${ending}`;
  try {
    writeOutputFile(file, await make());
    return reported('good', `${what} written to ${file}`);
  } catch (error) {
    return failed(error);
  }
}

export const screenOut = (screen: ScreenProps): Promise<Toast> =>
  fileOut('screen', 'txt', async () => `${(await loadApp()).screenText(screen)}\n`);

/** Writes the past as a page for a browser. The code for the page is loaded on demand. */
export const pageOut = (past: Parameters<typeof pageOfPast>[0]): Promise<Toast> =>
  fileOut('page for a browser', 'html', async () =>
    (await import('../activities/page/past-page.ts')).pageOfPast(past),
  );
