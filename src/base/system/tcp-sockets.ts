/**
 * Finds the process of a program that owns a connection, and the ports on which its processes listen.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { hasProc, openFilesOf, readProc } from './proc-files.ts';

/** Returns what `lsof` prints about the TCP sockets of these processes. Empty if `lsof` is missing. */
const lsof = (pids: readonly number[], ...args: readonly string[]): string =>
  spawnSync('lsof', ['-nP', '-a', '-p', pids.join(','), ...args], { encoding: 'latin1' }).stdout ?? '';

/**
 * @param port local port of the connection
 * @param candidates the processes of the program; no other process is returned
 */
export function ownersOf(port: number, candidates: readonly number[]): readonly number[] {
  if (candidates.length === 0) return [];
  if (!hasProc()) {
    const owners = lsof(candidates, '-t', `-iTCP:${port}`).split('\n').map(Number);
    return candidates.filter(id => owners.includes(id));
  }
  const sockets = new Set(tcpSockets().flatMap(socket => (socket.port === port ? [socket.file] : [])));
  return candidates.filter(id => openFilesOf(id).some(file => sockets.has(file)));
}

/** `file` is the name of the socket among the open files of a process. */
const tcpSockets = (): readonly { readonly port: number; readonly state: string; readonly file: string }[] =>
  ['tcp', 'tcp6']
    .flatMap(file => readProc(`net/${file}`).split('\n'))
    .map(line => line.trim().split(/\s+/))
    .map(columns => ({
      port: Number.parseInt(columns[1]?.split(':')[1] ?? '', 16),
      state: columns[3] ?? '',
      file: `socket:[${columns[9]}]`,
    }));

/** State of a listening socket in /proc/net/tcp. */
const LISTENS = '0A';

/** Returns the TCP ports on which these processes listen, the lowest first. */
export function listeningPorts(processes: readonly number[]): readonly number[] {
  if (processes.length === 0) return [];
  if (!hasProc()) {
    const names = lsof(processes, '-iTCP', '-sTCP:LISTEN', '-Fn');
    return [...names.matchAll(/^n.*:(\d+)$/gm)].map(([, port]) => Number(port)).sort((a, b) => a - b);
  }
  const own = new Set(processes.flatMap(openFilesOf));
  return tcpSockets()
    .flatMap(({ port, state, file }) => (state === LISTENS && own.has(file) ? [port] : []))
    .sort((a, b) => a - b);
}
