/**
 * Runs a short command and collects its output. The command stays in our process group, so Ctrl-C reaches it and it can ask for a password.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { ChildExit } from './child.ts';

interface RunOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly input?: string | Readable;
  readonly signal?: AbortSignal | undefined;
}

export interface CommandResult extends ChildExit {
  readonly stdout: string;
  readonly stderr: string;
}

/** Further output is discarded, so that a command cannot fill the memory of this process. */
const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;

function collect(stream: Readable): () => string {
  const chunks: Buffer[] = [];
  let bytes = 0;
  stream.on('data', (chunk: Buffer) => {
    if (bytes < MAX_OUTPUT_BYTES) chunks.push(chunk);
    bytes += chunk.length;
  });
  return () => Buffer.concat(chunks).toString('utf8');
}

/** Never rejects: `error` says why the command did not start or was aborted. */
export function runToEnd(
  file: string,
  args: readonly string[],
  { input = '', ...options }: RunOptions = {},
): Promise<CommandResult> {
  const child = spawn(file, args, options);
  const [stdout, stderr] = [collect(child.stdout), collect(child.stderr)];
  // If the command exits early, writing to its input fails. Its exit code gives the reason.
  child.stdin.on('error', () => {});
  if (typeof input === 'string') child.stdin.end(input);
  else pipeline(input, child.stdin).catch(() => child.kill());
  return new Promise(resolve => {
    const end = (exit: ChildExit): void => resolve({ ...exit, stdout: stdout(), stderr: stderr() });
    child.on('error', error => end({ code: null, signal: null, error }));
    child.once('close', (code, signal) => end({ code, signal, error: null }));
  });
}
