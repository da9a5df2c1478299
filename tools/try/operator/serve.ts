/**
 * `--serve`: starts a server for one run, waits until it listens, and then runs the program against it.
 *
 * @module
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { listeningPorts } from '../../../src/base/system/tcp-sockets.ts';
import { type ProgramEnd, type ProgramOptions, runProgram } from '../program.ts';

const LOOK_EVERY_MS = 20;
const KILLED = 137;

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

const withNote = (end: ProgramEnd, note: string): ProgramEnd => ({
  ...end,
  output: `${end.output}${note}\n`,
});

/**
 * Returns the end of the program, or that of the server if it never listened. Both get a free port in `PORT`, unless that is set. The
 * program also gets the address at which the server really listens, in `SERVER_URL`.
 *
 * @throws ProgramMissing
 */
export async function runWithServer(command: string, options: ProgramOptions): Promise<ProgramEnd> {
  const startedAt = performance.now();
  const given = options.environment.PORT ?? process.env.PORT;
  const environment = { ...options.environment, PORT: given ?? String(await freePort()) };
  const stop = new AbortController();
  const forward = (): void => stop.abort(options.signal?.reason);
  if (options.signal?.aborted) forward();
  options.signal?.addEventListener('abort', forward, { once: true });
  let [serverProcesses, ownProcesses] = [(): readonly number[] => [], (): readonly number[] => []];
  options.onStart?.(() => [...serverProcesses(), ...ownProcesses()]);
  const serverOptions: ProgramOptions = {
    ...options,
    words: ['sh', '-c', command],
    environment,
    endAfterMs: undefined,
    signal: stop.signal,
    onStart: processes => {
      serverProcesses = processes;
    },
  };
  const serverEnd = new AbortController();
  const served = (async () => {
    let end = await runProgram(serverOptions);
    // After the fault `crash`, the server starts again as under a service manager.
    if (end.how === 'exited' && end.exitCode === KILLED) end = await runProgram(serverOptions);
    return end;
  })().finally(() => serverEnd.abort());
  try {
    let ports: readonly number[] = [];
    while (ports.length === 0 && !serverEnd.signal.aborted) {
      await Promise.race([sleep(LOOK_EVERY_MS), served]);
      ports = listeningPorts(serverProcesses());
    }
    if (ports.length === 0) {
      const end = await served;
      const why =
        end.how === 'limit' ? 'did not listen on a port in time' : 'ended before it listened on a port';
      return withNote({ ...end, exitCode: end.exitCode || 1 }, `the server of --serve ${why}`);
    }
    const port = ports.find(each => String(each) === environment.PORT) ?? ports[0];
    const end = await runProgram({
      ...options,
      environment: { SERVER_URL: `http://localhost:${port}`, ...environment, PORT: given ?? String(port) },
      limitMs: Math.max(1, options.limitMs - (performance.now() - startedAt)),
      onStart: processes => {
        ownProcesses = processes;
      },
    });
    const runsOn = options.runOn !== undefined && end.how === 'exited' && end.exitCode === 0;
    if (runsOn) await options.runOn?.(serverEnd.signal);
    const elapsedMs = performance.now() - startedAt;
    const isOver = serverEnd.signal.aborted;
    if (runsOn && !isOver) return { ...end, how: 'ended', elapsedMs };
    // The start of the server has taken time too.
    const stopped = end.stoppedAfterMs && { stoppedAfterMs: end.stoppedAfterMs + elapsedMs - end.elapsedMs };
    const whole = { ...end, elapsedMs, ...stopped };
    if (!isOver || end.exitCode === 0 || end.how !== 'exited') return whole;
    const { exitCode, output } = await served;
    return withNote(whole, `the server of --serve had ended with status ${exitCode}:\n${output}`);
  } finally {
    options.signal?.removeEventListener('abort', forward);
    stop.abort('SIGTERM');
    await served;
  }
}
