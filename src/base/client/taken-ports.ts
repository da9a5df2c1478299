/**
 * Checks the ports that a new cluster needs on this machine: which are in use, by which program, and which are free.
 *
 * @module
 */

import { createConnection, createServer } from 'node:net';
import { isWildcard, listenAddresses } from '../addresses/listen-addresses.ts';
import { OperationFailed } from '../console/cli-error.ts';
import { isWindows } from '../system/windows.ts';
import { connect } from './connection.ts';

interface PortRange {
  readonly first: number;
  readonly count: number;
  /** Host on which the cluster listens; default: loopback. */
  readonly host?: string;
}

const LAST_PORT = 65_535;
const ANSWER_MS = 500;
/** On loopback, a connection is accepted or refused at once, unless a firewall drops it. */
const ACCEPT_MS = 200;
const LOOPBACK = '127.0.0.1';

/** Windows reports EACCES for a port that another program holds exclusively, or that Hyper-V, WSL or Docker has reserved. */
const isTaken = ({ code }: NodeJS.ErrnoException): boolean =>
  code === 'EADDRINUSE' || (code === 'EACCES' && isWindows());

const canListen = (host: string, port: number): Promise<boolean> =>
  new Promise(resolve => {
    const server = createServer(socket => socket.destroy());
    // Other errors count as free. The node that opens the port reports them with a better message.
    server.once('error', error => resolve(!isTaken(error)));
    server.listen({ host, port }, () => server.close(() => resolve(true)));
  });

/** macOS and BSD let a program listen on 127.0.0.1 while another one, such as Docker, listens on all addresses. Only a connection shows that. */
const accepts = (host: string, port: number): Promise<boolean> =>
  new Promise(resolve => {
    const socket = createConnection({ host: isWildcard(host) ? LOOPBACK : host, port, timeout: ACCEPT_MS });
    const answer = (isAccepted: boolean): void => {
      socket.destroy();
      resolve(isAccepted);
    };
    // The system may give the socket this very port, and so connect it to itself.
    socket.once('connect', () => answer(socket.localPort !== port));
    // After a stall of this thread, the timer fires before the result of the connection is read.
    socket.once('timeout', () => setImmediate(answer, false));
    socket.on('error', () => answer(false));
  });

const isFree = async (host: string, port: number): Promise<boolean> =>
  (await canListen(host, port)) && !(await accepts(host, port));

/** For a port that the user has named. Port 0 always passes. @throws Error with the code `port-in-use` */
export async function checkNobodyAccepts(host: string, port: number): Promise<void> {
  for (const address of port === 0 ? [] : await listenAddresses(host)) {
    // A port at which listening fails gets the message of the server that tries.
    if ((await canListen(address, port)) && (await accepts(address, port)))
      throw Object.assign(new Error(`port ${port} is in use by another program`), { code: 'port-in-use' });
  }
}

/** Port 0 always passes. @throws Error with the code `port-in-use` */
export async function checkCanListen({ host, port }: { host: string; port: number }): Promise<void> {
  for (const address of port === 0 ? [] : await listenAddresses(host)) {
    if (!(await canListen(address, port)))
      throw Object.assign(new Error(`port ${port} is in use`), { code: 'port-in-use' });
  }
}

/** Returns the first port that is in use, or null if all are free. */
async function firstTaken({ first, count, host = LOOPBACK }: PortRange): Promise<number | null> {
  const addresses = await listenAddresses(host);
  for (let port = first; port < first + count; port += 1) {
    for (const address of addresses) if (!(await isFree(address, port))) return port;
  }
  return null;
}

/** Returns the first port of a free range of this length, searching upwards from `first`; null if there is none. */
async function freeRange({ first, count, ...place }: PortRange): Promise<number | null> {
  for (let from = first; from + count - 1 <= LAST_PORT;) {
    const taken = await firstTaken({ first: from, count, ...place });
    if (taken === null) return from;
    from = taken + 1;
  }
  return null;
}

/** Returns which kind of program listens on a port of this machine. */
async function holderOf(host: string, port: number): Promise<'cluster' | 'redis' | 'other'> {
  try {
    const connection = await connect({
      host: isWildcard(host) ? LOOPBACK : host,
      port,
      timeoutMs: ANSWER_MS,
    });
    try {
      const outcome = await connection.execute(['RAFT', 'STATUS']);
      if (outcome.kind === 'ok') return 'cluster';
      return outcome.error.code === 'reply' ? 'redis' : 'other';
    } finally {
      connection.close();
    }
  } catch {
    return 'other';
  }
}

const HOLDERS = {
  cluster: 'a cluster of raftkv that runs already',
  redis: 'a Redis server, or a cluster that asks for a password',
  other: 'another program',
} as const;

/** Thrown if a port that the cluster needs is in use. */
export class PortTaken extends Error {
  /** Port at which a running raftkv cluster replied; null if another program uses the port. */
  readonly cluster: number | null;

  constructor(message: string, cluster: number | null) {
    super(message);
    this.cluster = cluster;
  }
}

/** Advice for the user, in the words of the calling program. */
interface PortAdvice {
  /** Returns advice about a free range of ports that begins at `port`. */
  readonly free: (port: number) => string;
  /** Returns advice about a running raftkv cluster at `port`. */
  readonly cluster: (port: number) => string;
}

/** Number of times that a cluster is started at free ports. */
const TRIES = 5;

/**
 * Starts a cluster at chosen ports. Another program may take a port before the nodes open it: then `chooseAgain` chooses others.
 *
 * @param chooseAgain null if the user has named the ports
 */
export async function startAtPorts<Place, Started>(
  first: Place,
  chooseAgain: (() => Promise<Place>) | null,
  start: (place: Place) => Promise<Started>,
): Promise<Started> {
  let place = first;
  for (let left = TRIES; ; left--) {
    try {
      return await start(place);
    } catch (error) {
      const isInUse = error instanceof Error && 'code' in error && error.code === 'port-in-use';
      if (!isInUse || chooseAgain === null || left === 1) throw error;
      place = await chooseAgain();
    }
  }
}

/**
 * Chooses the first port of a cluster on this machine.
 *
 * @param port `auto`: the first free range; null: the port of the config
 * @throws PortTaken with the program that uses a port, and with free ports
 */
export async function choosePorts(
  range: PortRange,
  port: number | 'auto' | null,
  advice: PortAdvice,
): Promise<number> {
  if (port === 'auto') {
    const free = await freeRange(range);
    if (free === null)
      throw new OperationFailed(`no ${range.count} ports in a row are free from ${range.first} on`);
    return free;
  }
  const wanted = { ...range, first: port ?? range.first };
  const taken = wanted.first === 0 ? null : await firstTaken(wanted);
  if (taken === null) return wanted.first;
  const holder = await holderOf(range.host ?? LOOPBACK, taken);
  const free = await freeRange({ ...range, first: taken + 1 });
  const offers = [
    ...(holder === 'cluster' ? [advice.cluster(taken)] : []),
    ...(free === null ? [] : [advice.free(free)]),
  ];
  const reason = [`port ${taken} is in use by ${HOLDERS[holder]}`, ...offers].join('; ');
  throw new PortTaken(reason, holder === 'cluster' ? taken : null);
}
