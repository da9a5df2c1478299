/**
 * Starts the program of the worker thread. The build packs this program, because it is the largest part of the page.
 *
 * @module
 */
import { byId } from '../../../src/explain/page/viewer/elements.ts';

async function program(): Promise<Blob> {
  const text = atob(byId('thread').textContent);
  // `Uint8Array.from` with a function would take many times as long.
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
  return new Blob([await new Response(unpacked).arrayBuffer()], { type: 'text/javascript' });
}

export async function startThread(): Promise<Worker> {
  const url = URL.createObjectURL(await program());
  const worker = new Worker(url);
  worker.addEventListener('message', () => URL.revokeObjectURL(url), { once: true });
  return worker;
}
