/**
 * Reads from a socket without allocating a buffer for each read.
 *
 * @module
 */
import { Socket } from 'node:net';

/** Size of the buffer. A normal read in Node takes at most the same amount. */
const READ_BYTES = 64 * 1024;

let shared: Buffer | null = null;

interface ReadableHandle {
  readonly _handle?: { readonly useUserBuffer?: (buffer: Uint8Array) => void } | null;
}

type ReadSwitches = Record<symbol, unknown>;

/**
 * Reads all sockets into one shared buffer. A new buffer for each read would be most of the cost of a small request.
 *
 * Node's public option for this, `onread`, exists only for sockets that connect, not for sockets that a server accepts. This function sets
 * the same internal fields on the accepted socket. If the fields are missing, as in another version of Node or on an encrypted socket, the
 * socket is read normally.
 *
 * Calls `receive` with the data from the socket. If `isShared` is true, the bytes are valid only until `receive` returns. Otherwise they
 * stay valid.
 */
export function receiveFrom(socket: Socket, receive: (bytes: Buffer, isShared: boolean) => void): void {
  if (shareBuffer(socket, bytes => receive(bytes, true))) return;
  socket.on('data', (chunk: Buffer) => receive(chunk, false));
}

function shareBuffer(socket: Socket, receive: (bytes: Buffer) => void): boolean {
  const handle = (socket as Socket & ReadableHandle)._handle;
  const symbols = Object.getOwnPropertySymbols(socket);
  const bufferKey = symbols.find(({ description }) => description === 'kBuffer');
  const callbackKey = symbols.find(({ description }) => description === 'kBufferCb');
  // Only plain sockets qualify, because subclasses of Socket read in their own way.
  const setBuffer = handle?.useUserBuffer;
  const isPlain = Object.getPrototypeOf(socket) === Socket.prototype;
  if (!isPlain || setBuffer === undefined || bufferKey === undefined || callbackKey === undefined)
    return false;
  shared ??= Buffer.allocUnsafeSlow(READ_BYTES);
  const buffer = shared;
  const switches = socket as unknown as ReadSwitches;
  switches[bufferKey] = buffer;
  switches[callbackKey] = (length: number): boolean => {
    receive(buffer.subarray(0, length));
    return true;
  };
  setBuffer.call(handle, buffer);
  return true;
}
