/**
 * Makes calls without a client library. The argument is their number, up to 52. The program's own time varies little, so the time that
 * `try` adds can be measured.
 */
import { once } from 'node:events';
import { connect } from 'node:net';

/** `try` takes keys that differ only in digits for one call site. */
const KEYS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

const { hostname, port } = new URL(process.env.REDIS_URL);
const socket = connect({ host: hostname, port: Number(port), noDelay: true });
for (const key of KEYS.slice(0, Number(process.argv[2]))) {
  socket.write(`*3\r\n$3\r\nSET\r\n$1\r\n${key}\r\n$1\r\n1\r\n`);
  await once(socket, 'data');
}
socket.destroy();
