/**
 * Entry of the thread that sends a load to the cluster and checks the replies while the terminal program runs.
 *
 * @module
 */

import { parentPort, workerData } from 'node:worker_threads';
import { passBugsTo } from '../src/base/text/bug-log.ts';
import type { LoadAnswer, LoadMessage } from '../tui/activities/live/live-check.ts';
import { LiveLoad, type LiveLoadOptions } from '../tui/activities/live/live-load.ts';

const port = parentPort;
if (port === null) throw new Error('this is the entry of a thread');
const post = (message: LoadMessage): void => port.postMessage(message);
passBugsTo(bug => post({ kind: 'bug', bug }));

let answered: (isChanged: boolean) => void = () => {};
const load = new LiveLoad({
  ...(workerData as Omit<LiveLoadOptions, 'report' | 'begun' | 'isChangedByOthers'>),
  report: report => post({ kind: 'report', report }),
  begun: () => post({ kind: 'begun' }),
  isChangedByOthers: changed =>
    new Promise(resolve => {
      answered = resolve;
      post({ kind: 'suspicion', changed });
    }),
});
port.on('message', (answer: LoadAnswer) => {
  switch (answer.kind) {
    case 'changed':
      return answered(answer.isChanged);
    case 'pace':
      return load.setPace(answer.pace);
    case 'user':
      return load.note(answer.command);
    case 'stop':
      load.stop();
      // Resolves a pending question about changes by other clients, because no answer will arrive any more.
      answered(false);
  }
});
// Connections to nodes that are cut off would keep the thread alive.
process.exit((await load.run()) ? 0 : 1);
