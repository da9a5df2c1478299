/** @module Clients that read slowly or not at all, and clients that come and go. Each one reconnects when the node disconnects it. */
import { connect, type Socket } from 'node:net';
import { encode } from '../../cluster/gateway/helpers.ts';

/** The healthy clients of the test write this key, publish to this channel, and change keys with this prefix. */
export const LARGE_KEY = 'large';
export const CHANNEL = 'news';
export const CHANGING_PREFIX = 'changing:';

const STEP_MS = 100;
const SLOW_BYTES_A_STEP = 2048;

type Commands = readonly (readonly string[])[];

const words = (...lines: readonly string[]): Commands => lines.map(line => line.split(' '));

/** What each reader sends when it has connected. */
const READERS: readonly Commands[] = [
  words(...Array.from({ length: 500 }, () => `GET ${LARGE_KEY}`)),
  words(`SUBSCRIBE ${CHANNEL}`),
  words('HELLO 3', `CLIENT TRACKING ON BCAST PREFIX ${CHANGING_PREFIX}`),
];

/** What a visitor leaves unfinished. Each visit has new names. */
const VISITS: readonly ((name: string) => Commands)[] = [
  name => words(`CLIENT SETNAME ${name}`, `SUBSCRIBE ${name}`, `PSUBSCRIBE ${name}*`),
  name => words('HELLO 3', 'CLIENT TRACKING ON', `MGET ${LARGE_KEY} ${name}:a ${name}:b`),
  name => words('HELLO 3', `CLIENT TRACKING ON BCAST PREFIX ${name}`),
  name => words(`WATCH ${LARGE_KEY}`, 'MULTI', `SET ${name} ${name.repeat(100)}`),
  name => words(`${name}-is-no-command`, `BLPOP ${name} 0`),
];

function open(port: number, commands: Commands): Socket {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true });
  socket.on('error', () => socket.destroy());
  socket.write(commands.map(encode).join(''));
  return socket;
}

interface Reader {
  readonly port: number;
  readonly commands: Commands;
  readonly isStalled: boolean;
  socket: Socket | null;
}

export class TroublesomeClients {
  visits = 0;
  readonly #ports: readonly number[];
  readonly #readers: readonly Reader[];
  #visitors: readonly Socket[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(ports: readonly number[]) {
    this.#ports = ports;
    this.#readers = ports.flatMap((port, at) => [
      ...READERS.flatMap(commands =>
        [true, false].map(isStalled => ({ port, commands, isStalled, socket: null })),
      ),
      // A node has only one client of MONITOR.
      { port, commands: words('MONITOR'), isStalled: at % 2 === 0, socket: null },
    ]);
  }

  start(): void {
    this.#timer = setInterval(() => this.#step(), STEP_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const socket of [...this.#readers.map(reader => reader.socket), ...this.#visitors])
      socket?.destroy();
  }

  #step(): void {
    for (const reader of this.#readers) {
      if (reader.socket?.destroyed !== false) reader.socket = open(reader.port, reader.commands).pause();
      else if (!reader.isStalled) reader.socket.read(SLOW_BYTES_A_STEP);
    }
    for (const socket of this.#visitors) socket.destroy();
    const visit = VISITS[++this.visits % VISITS.length] ?? (() => []);
    this.#visitors = this.#ports.map(port => open(port, visit(`visitor-${this.visits}`)).resume());
  }
}
