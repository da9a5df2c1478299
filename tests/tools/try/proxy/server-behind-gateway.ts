/**
 * Takes the place of `redis-server` for tests that start the server themselves: starts the real one on another port, and the gateway on the
 * wanted one.
 *
 * `node server-behind-gateway.js --port 16379 …`
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort, openProxy } from './redis-setup.ts';

const args = process.argv.slice(2);
const place = args.indexOf('--port') + 1;
const wanted = Number(args[place]);
const port = await freePort();
const server = spawn('redis-server', args.with(place, String(port)), { stdio: 'ignore' });
for (let isOpen = false; !isOpen;) {
  const socket = connect(port, '127.0.0.1');
  isOpen = await once(socket, 'connect').then(
    () => true,
    () => delay(20, false),
  );
  socket.destroy();
}
await openProxy(port, { port: wanted });
process.on('SIGINT', () => server.kill('SIGKILL'));
server.once('exit', () => process.exit(0));
process.stdout.write(' * Ready to accept connections\n');
