/** @module Imitates what a lock asks the system: where this process runs, which processes live, who listens, and how time passes. */
import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import { basename } from 'node:path';
import timers from 'node:timers/promises';
import { type Card, leaveCard } from '../../../src/cluster/data/lock-owner.ts';
import { beforeCall, errorWith, patch } from './patches.ts';

/** The pid namespace of processes outside of containers. */
const HOST_NAMESPACE = '4026531836';

export interface Place {
  bootId: string;
  /** Null: the file is missing. */
  machineId: string | null;
  namespace: string;
  hostName: string;
  canListen: boolean;
}

export class ImitatedSystem {
  place: Place = {
    bootId: 'boot-1',
    machineId: 'machine-1',
    namespace: HOST_NAMESPACE,
    hostName: 'one',
    canListen: true,
  };
  hasProc = true;
  /** The start time of each live process. */
  readonly processes = new Map([[process.pid, '100']]);
  /** The paths and pipes on which somebody listens. */
  readonly listening = new Set<string>();
  readonly listens: { readonly path: string }[] = [];
  readonly connects: string[] = [];
  connectError = 'ECONNREFUSED';
  openConnections = 0;
  /** Number of servers that keep the process alive. */
  holdingServers = 0;
  onConnection: (socket: object) => void = () => undefined;
  readonly descriptors = new Map<number, string>();
  /** A delay ends at once. */
  readonly delays: number[] = [];
  onDelay: () => void = () => undefined;
  readonly #socketNames = new Set<string>();

  constructor() {
    this.#patchFiles();
    patch(os, 'hostname', () => this.place.hostName);
    patch(process, 'kill', (pid: unknown) => {
      if (!this.processes.has(Number(pid))) throw errorWith('ESRCH');
    });
    patch(timers, 'setTimeout', (ms: number) => {
      this.delays.push(ms);
      this.onDelay();
      return Promise.resolve();
    });
    patch(net, 'connect', (address: string) => this.#connect(address));
    patch(net, 'createServer', (onConnection: (socket: object) => void) => {
      this.onConnection = onConnection;
      return this.#server();
    });
  }

  becomeWindows(): void {
    patch(process, 'platform', 'win32');
  }

  /** Leaves the card of a process that runs in another place. */
  async cardFrom(directory: string, place: Partial<Place> = {}): Promise<Card> {
    const own = this.place;
    this.place = { ...own, ...place };
    const card = await leaveCard(directory);
    this.place = own;
    if (card === null) throw new Error('the card is missing');
    return card;
  }

  #patchFiles(): void {
    const { existsSync, lstatSync, openSync, readFileSync, readlinkSync } = fs;
    patch(fs, 'existsSync', (path: string) => (path === '/proc/self/stat' ? this.hasProc : existsSync(path)));
    patch(fs, 'readFileSync', (path: string, encoding: 'utf8') => {
      const text = this.#systemFile(path);
      if (text === null) throw errorWith('ENOENT');
      return text ?? readFileSync(path, encoding);
    });
    patch(fs, 'readlinkSync', (path: string) =>
      path === '/proc/self/ns/pid' ? `pid:[${this.place.namespace}]` : readlinkSync(path),
    );
    patch(fs, 'lstatSync', (path: string, options?: fs.StatSyncOptions) => {
      const stats = lstatSync(path, options);
      if (stats !== undefined && this.#socketNames.has(basename(String(path)))) stats.isSocket = () => true;
      return stats;
    });
    patch(fs, 'openSync', (path: string, flags: string, mode?: number) => {
      const descriptor = openSync(path, flags, mode);
      this.descriptors.set(descriptor, path);
      return descriptor;
    });
    beforeCall(fs, 'closeSync', descriptor => this.descriptors.delete(Number(descriptor)));
  }

  /** Returns undefined for a real file, and null for a missing file. */
  #systemFile(path: string): string | null | undefined {
    if (path === '/etc/machine-id') return this.place.machineId;
    if (path === '/proc/sys/kernel/random/boot_id') return this.place.bootId;
    const pid = /^\/proc\/(\d+)\/stat$/.exec(path)?.[1];
    if (pid === undefined) return undefined;
    return `${pid} (node) S ${'0 '.repeat(18)}${this.processes.get(Number(pid)) ?? ''}`;
  }

  #pathOf(address: string): string {
    return address.replace(
      /^\/proc\/self\/fd\/(\d+)/,
      (_, number) => this.descriptors.get(Number(number)) ?? '',
    );
  }

  #connect(address: string): EventEmitter {
    this.connects.push(address);
    const socket = Object.assign(new EventEmitter(), { destroy: () => this.openConnections-- });
    queueMicrotask(() => {
      if (this.listening.has(this.#pathOf(address))) {
        this.openConnections++;
        socket.emit('connect');
      } else socket.emit('error', errorWith(this.connectError));
    });
    return socket;
  }

  #server(): EventEmitter {
    let path = '';
    const server: EventEmitter = Object.assign(new EventEmitter(), {
      listen: (options: { readonly path: string }, done: () => void) => {
        this.listens.push(options);
        if (!this.place.canListen) {
          queueMicrotask(() => server.emit('error', errorWith('ENOTSUP')));
          return;
        }
        path = this.#pathOf(options.path);
        this.listening.add(path);
        this.holdingServers++;
        if (!path.startsWith('\\\\.\\pipe\\')) {
          fs.writeFileSync(path, '');
          this.#socketNames.add(basename(path));
        }
        queueMicrotask(done);
      },
      unref: () => {
        this.holdingServers--;
        return server;
      },
      close: () => this.listening.delete(path),
    });
    return server;
  }
}
