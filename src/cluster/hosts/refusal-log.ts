/**
 * Reports each rejected peer once per cause, even if the peer keeps retrying.
 *
 * @module
 */
import type { LinkError } from './link-error.ts';

/**
 * Maximum number of remembered peers. The oldest are forgotten, so that attempts from ever new addresses cannot fill
 * the memory.
 */
const MAX_REMEMBERED = 512;

export class RefusalLog {
  readonly #say: (text: string) => void;
  readonly #said = new Set<string>();
  #count = 0;

  constructor(say: (text: string) => void) {
    this.#say = say;
  }

  /** Number of rejections, including those that were not reported. */
  get count(): number {
    return this.#count;
  }

  /** @param peer host name if known, otherwise the address */
  add(peer: string, error: LinkError): void {
    this.#count++;
    const key = `${peer} ${error.code}`;
    const isKnown = this.#said.delete(key);
    this.#said.add(key);
    if (this.#said.size > MAX_REMEMBERED) this.#said.delete(this.#said.values().next().value ?? '');
    if (!isKnown) this.#say(`host link with ${peer}: ${error.message} (${error.code})`);
  }

  /** Forgets a peer after it was accepted, so that later problems are reported again. */
  forget(peer: string): void {
    for (const key of this.#said) if (key.startsWith(`${peer} `)) this.#said.delete(key);
  }
}
