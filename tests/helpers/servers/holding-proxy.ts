/**
 * A proxy that holds back a request until the test releases it.
 *
 * @module
 */
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export class HoldingProxy {
  readonly #server = createServer({ noDelay: true });
  readonly #sockets = new Set<Socket>();
  #trap: { readonly text: string; readonly caught: (release: () => void) => void } | null = null;

  /** @param target `host:port` */
  static async open(target: string): Promise<HoldingProxy> {
    const [host = '', port = ''] = target.split(':');
    const proxy = new HoldingProxy();
    proxy.#server.on('connection', client =>
      proxy.#join(client, connect({ host, port: Number(port), noDelay: true })),
    );
    await new Promise<void>(resolve => proxy.#server.listen(0, '127.0.0.1', resolve));
    return proxy;
  }

  /** `host:port` */
  get endpoint(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Holds the next request that contains `text`, and the rest of its connection. Resolves then, with the function that releases both. */
  hold(text: string): Promise<() => void> {
    return new Promise(caught => {
      this.#trap = { text, caught };
    });
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #join(client: Socket, target: Socket): void {
    for (const socket of [client, target]) {
      this.#sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        client.destroy();
        target.destroy();
      });
    }
    target.pipe(client);
    client.on('data', piece => {
      const trap = this.#trap;
      if (trap === null || !piece.includes(trap.text)) return void target.write(piece);
      this.#trap = null;
      client.pause();
      trap.caught(() => {
        target.write(piece);
        client.resume();
      });
    });
  }
}
