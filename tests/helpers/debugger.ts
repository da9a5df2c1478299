/**
 * A debugger for `node --import`. It attaches to every thread of the process, and prints each bundle and each entry that a thread loads. It also
 * sets a breakpoint in `stepMessage`, and prints where a thread has paused and the type of the message there.
 *
 * @module
 */
import { readFileSync, writeSync } from 'node:fs';
import { type Debugger, Session } from 'node:inspector';
import { shippedFile } from '../../src/base/config/load-config.ts';

const STEP = 'src/store/raft/step.ts';
const DECLARATION = readFileSync(shippedFile(STEP), 'utf8')
  .split('\n')
  .findIndex(line => line.includes('function stepMessage('));
const EVALUATION_ID = 2;

const session = new Session();
const print = (line: string): void => void writeSync(2, `\ndebugger: ${line}\n`);
const printed = new Set<string>();

function noteScript({ url }: Debugger.ScriptParsedEventDataType): void {
  const [, file] = /\/((?:dist\/program|dist\/threads|workers)\/[^/]+)$/.exec(url) ?? [];
  if (file === undefined || printed.has(file)) return;
  printed.add(file);
  print(`loaded ${file}`);
}

function send(sessionId: string, method: string, params: object = {}, id = 1): void {
  session.post('NodeWorker.sendMessageToWorker', {
    sessionId,
    message: JSON.stringify({ id, method, params }),
  });
}

session.connect();
session.on('Debugger.scriptParsed', ({ params }) => noteScript(params));
session.on('NodeWorker.attachedToWorker', ({ params: { sessionId } }) => {
  send(sessionId, 'Debugger.enable');
  send(sessionId, 'Debugger.setBreakpointByUrl', { urlRegex: `${STEP}$`, lineNumber: DECLARATION + 1 });
});
session.on('NodeWorker.receivedMessageFromWorker', ({ params: { sessionId, message } }) => {
  const { id, method, params, result } = JSON.parse(message);
  if (method === 'Debugger.scriptParsed') noteScript(params);
  if (id === EVALUATION_ID) print(`the message is ${result.result.value}`);
  if (method !== 'Debugger.paused') return;
  const [{ callFrameId, functionName }] = params.callFrames;
  print(`paused in ${functionName}`);
  send(sessionId, 'Debugger.evaluateOnCallFrame', { callFrameId, expression: 'message.type' }, EVALUATION_ID);
  send(sessionId, 'Debugger.setBreakpointsActive', { active: false });
  send(sessionId, 'Debugger.resume');
});
session.post('Debugger.enable');
session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
