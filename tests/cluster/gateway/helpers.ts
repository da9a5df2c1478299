/**
 * Starts a gateway on a free port with a memory engine, and provides a raw client.
 *
 * @module
 */
import { connect, type Socket } from 'node:net';
import type { Test } from 'uvu';
import { THIS_SYSTEM } from '../../../src/cluster/common/threads/this-system.ts';
import type { GatewayOptions } from '../../../src/cluster/gateway/config/options.ts';
import { Gateway } from '../../../src/cluster/gateway/gateway.ts';
import type { GatewayAdmin } from '../../../src/cluster/gateway/gateway-command.ts';
import type { Engine, LeaderHint } from '../../../src/store/engine/engine.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { MemoryEngine } from '../../helpers/memory-engine.ts';

export interface TestGateway {
  readonly gateway: Gateway;
  /** This engine stays unused if the tests replace it with another one. */
  readonly engine: MemoryEngine;
  readonly port: number;
}

/** An engine that is not in memory. `setGateway` receives the address at which clients find its gateway. */
export interface OtherEngine {
  readonly engine: Engine;
  setGateway(front: LeaderHint): void;
  close(): void;
}

let openOther: (() => Promise<OtherEngine>) | null = null;

/** Makes every gateway that starts later use an engine of this kind instead of the memory engine. */
export function replaceEngine(open: () => Promise<OtherEngine>): void {
  openOther = open;
}

let openProxy: (() => Promise<TestGateway['gateway']>) | null = null;

/** Makes every gateway that starts later stand in front of another server. */
export function replaceGateway(open: () => Promise<TestGateway['gateway']>): void {
  openProxy = open;
}

/**
 * Defines tests that inspect the memory engine or use functions that other engines do not offer. With another engine, these tests are left
 * out.
 */
export function inMemoryOnly<Context>(test: Test<Context>): Test<Context>['skip'] {
  return isOnMemoryEngine() ? test : () => undefined;
}

export const isOnMemoryEngine = (): boolean => openOther === null && openProxy === null;

export async function startGateway(
  options: Partial<GatewayOptions> = {},
  admin: GatewayAdmin | null = null,
  engine = new MemoryEngine(),
): Promise<TestGateway> {
  if (openProxy !== null) {
    const gateway = await openProxy();
    return { gateway, engine, port: gateway.port };
  }
  const other = (await openOther?.()) ?? null;
  const nodes = [{ node: 0, host: '127.0.0.1', port: 0 }];
  const settings = { system: THIS_SYSTEM, node: 0, host: '127.0.0.1', port: 0, nodes, ...options };
  const gateway = new Gateway(settings, other?.engine ?? engine, admin);
  await gateway.listen();
  const { port } = gateway;
  engine.hint = { node: 0, host: '127.0.0.1', port };
  other?.setGateway(engine.hint);
  return { gateway, engine, port };
}

/**
 * Waits until the condition holds.
 *
 * @throws Error with `what` after `withinMs`
 */
export async function until(what: string, condition: () => boolean, withinMs = HANG_MS): Promise<void> {
  const deadline = performance.now() + withinMs;
  for (let turn = 0; !condition(); turn++) {
    if (performance.now() > deadline) throw new Error(`not within ${withinMs} ms: ${what}`);
    // Replies from this machine usually arrive within a few turns of the event loop.
    if (turn < 50) await new Promise(resolve => setImmediate(resolve));
    else await new Promise(resolve => setTimeout(resolve, 2));
  }
}

/** A socket that collects the received data as latin1 text. */
export class RawClient {
  readonly socket: Socket;
  received = '';
  closed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on('data', chunk => {
      this.received += chunk.toString('latin1');
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.closed = true;
    });
  }

  static open(port: number, host = '127.0.0.1'): Promise<RawClient> {
    return new Promise((resolve, reject) => {
      const socket = connect({ host, port, noDelay: true });
      socket.once('error', reject);
      socket.once('connect', () => resolve(new RawClient(socket)));
    });
  }

  send(text: string): void {
    this.socket.write(text, 'latin1');
  }

  /** Waits until exactly this text has been received, then removes it from `received`. */
  async expect(text: string): Promise<void> {
    const shown = JSON.stringify(text.slice(0, 200));
    try {
      await until(`receive ${shown}`, () => this.received.length >= text.length || this.closed);
    } catch (error) {
      throw new Error(`${String(error)}; received ${JSON.stringify(this.received.slice(0, 200))}`);
    }
    if (!this.received.startsWith(text)) {
      throw new Error(`expected ${shown}, received ${JSON.stringify(this.received.slice(0, 400))}`);
    }
    this.received = this.received.slice(text.length);
  }

  /** Sends one command in RESP. */
  command(...args: string[]): void {
    this.send(encode(args));
  }

  close(): void {
    this.socket.destroy();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

export function encode(args: readonly string[]): string {
  return `*${args.length}\r\n${args.map(arg => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
}

export const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
