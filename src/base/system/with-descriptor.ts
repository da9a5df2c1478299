/**
 * Opens a file for asynchronous work in a thread that can be killed.
 *
 * Node.js closes the descriptors of a terminated thread, except those whose asynchronous `open` or `close` is under way (seen on Node.js
 * 26.15). Such a descriptor stays open until the process ends. So both calls run in the thread itself.
 *
 * @module
 */
import { closeSync, openSync } from 'node:fs';

export async function withDescriptor(
  file: { readonly path: string; readonly flags: 'w' | 'wx'; readonly mode: number },
  use: (descriptor: number) => Promise<void>,
): Promise<void> {
  const descriptor = openSync(file.path, file.flags, file.mode);
  try {
    await use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
