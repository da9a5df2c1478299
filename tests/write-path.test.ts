/**
 * Records which files a `SET` passes on its way from the client's socket to the disks and back, and compares them with the list in
 * ARCHITECTURE.md. The comparison is by folder, so that code may move between the files of a folder or into a new file.
 *
 * Some steps of the way are marked below: a command is parsed, its batch enters the log, bytes are written. Whenever a step happens during a
 * `SET`, the test notes the files of all functions that are being executed at that moment.
 *
 * @module
 */
import fs, { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { connect, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openGateway } from '../src/cluster/gateway/open-gateway.ts';
import { RequestParser } from '../src/cluster/gateway/resp/parser.ts';
import { resolveOptions } from '../src/cluster/library/cluster-options.ts';
import { launchInThread } from '../src/cluster/node-worker/one-thread/launch-in-thread.ts';
import { ClusterRuntime } from '../src/cluster/runtime/cluster-runtime.ts';
import { openPlacement } from '../src/cluster/runtime/open-placement.ts';
import { BatchBuilder } from '../src/store/kv/batch/batch-builder.ts';
import { EntryLog } from '../src/store/kv/store/entry-log.ts';
import { RaftLog } from '../src/store/raft/log/log.ts';
import { RaftState } from '../src/store/raft/state.ts';
import type { PeerMessage } from '../src/store/raft/types/message.ts';
import { until } from './cluster/echo-process.ts';
import { STABLE_ELECTIONS } from './helpers/stable-elections.ts';

const ROOT = resolve(import.meta.dirname, '..');
const SETS = 20;

/** Returns the folder of a part, such as `src/store/raft`. */
const partOf = (file: string): string => dirname(file).split('/').slice(0, 3).join('/');

/** Number of `SET` commands during which a file was noted. */
const noted = new Map<string, number>();
let duringThisSet: Set<string> | null = null;

function note(file: string | null): void {
  if (duringThisSet === null) return;
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = Number.POSITIVE_INFINITY;
  Error.prepareStackTrace = (_, calls) => calls;
  const calls = new Error().stack as unknown as readonly NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const paths = calls
    .map(call => call.getFileName() ?? '')
    .filter(url => url.startsWith('file:'))
    .map(url => relative(ROOT, fileURLToPath(url)).replaceAll(sep, '/'))
    .filter(path => path.startsWith('src/'));
  // A tick and the record of the witness come with the time and not with a command.
  if (calls.some(call => ['tick', 'recordOwn'].includes(call.getFunctionName() ?? ''))) return;
  for (const path of file === null ? paths : [file, ...paths]) duringThisSet.add(path);
}

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Notes the way to each call of the method for which `isStep` returns true. */
function mark<Owner extends object>(
  file: string | null,
  owner: Owner,
  name: keyof Owner & string,
  isStep: (result: unknown, argument: unknown) => boolean = () => true,
): void {
  const methods = owner as Record<string, Method>;
  const method = methods[name] as Method;
  methods[name] = function (...args) {
    const result = method.apply(this, args);
    if (isStep(result, args[0])) note(file);
    return result;
  };
}

const isAppend = (_: unknown, message: unknown): boolean =>
  (message as PeerMessage).type.startsWith('AppendEntries');

mark('src/cluster/gateway/resp/parser.ts', RequestParser.prototype, 'next', command => command !== null);
mark('src/store/kv/batch/batch-builder.ts', BatchBuilder.prototype, 'finish');
mark('src/store/raft/log/log.ts', RaftLog.prototype, 'append');
mark('src/store/raft/state.ts', RaftState.prototype, 'send', isAppend);
mark('src/store/raft/state.ts', RaftState.prototype, 'sendAfterAppend', isAppend);
for (const name of ['writeSync', 'fdatasync', 'fdatasyncSync'] as const) mark(null, fs, name);
syncBuiltinESMExports();
mark('src/store/raft/log/log.ts', RaftLog.prototype, 'commitByQuorum', isCommitted => isCommitted === true);
mark('src/store/kv/store/entry-log.ts', EntryLog.prototype, 'append');
mark(null, Socket.prototype, 'write');

/** Sends the bytes to the port and resolves with the first reply. */
const exchange = (socket: Socket, text: string): Promise<string> =>
  new Promise(resolve => {
    socket.once('data', reply => resolve(String(reply)));
    socket.write(text);
  });

async function recordWay(): Promise<readonly string[]> {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'write-path-'));
  const spec = resolveOptions({ nodes: 3, seed: 1, threads: 'one', dataDirectory, config: STABLE_ELECTIONS });
  const execute = async () => ({ kind: 'done', text: '' }) as const;
  const runtime = new ClusterRuntime(spec, openPlacement(spec), execute, launchInThread(openGateway));
  try {
    await runtime.start();
    await until('a leader', () => runtime.status().leader !== null);
    const { leader, nodes } = runtime.status();
    const socket = connect(nodes.find(({ node }) => node === leader)?.port ?? 0);
    for (let i = -SETS; i < SETS; i++) {
      const key = String(i + SETS).padStart(3, '0');
      // The first commands complete the work that remains after an election.
      if (i >= 0) duringThisSet = new Set();
      const reply = await exchange(socket, `*3\r\n$3\r\nSET\r\n$3\r\n${key}\r\n$1\r\nv\r\n`);
      assert.is(reply, '+OK\r\n');
      for (const file of duringThisSet ?? []) noted.set(file, (noted.get(file) ?? 0) + 1);
      duringThisSet = null;
    }
    socket.destroy();
  } finally {
    await runtime.stop();
    rmSync(dataDirectory, { recursive: true, force: true });
  }
  // Repeated messages are sent during some of the commands only.
  return [...noted].filter(([, sets]) => sets > SETS / 2).map(([file]) => file);
}

test('ARCHITECTURE.md names existing files in the folders that a SET passes', async () => {
  const text = readFileSync(join(ROOT, 'ARCHITECTURE.md'), 'utf8');
  const [, list = ''] = /<!-- set:begin -->([\s\S]*)<!-- set:end -->/.exec(text) ?? [];
  const listed = [...list.matchAll(/`(src\/[^`]+\.ts)`/g)].map(([, file = '']) => file);
  const passed = await recordWay();
  for (const file of listed) {
    assert.ok(existsSync(join(ROOT, file)), `${file} does not exist`);
    assert.ok(
      passed.some(other => partOf(other) === partOf(file)),
      `a SET does not pass ${partOf(file)}`,
    );
  }
  for (const file of passed.filter(each => each.startsWith('src/store/')))
    assert.ok(listed.map(partOf).includes(partOf(file)), `the list lacks ${partOf(file)}`);
});

test.run();
