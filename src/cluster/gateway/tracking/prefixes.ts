/**
 * The prefixes of the clients that use `CLIENT TRACKING … BCAST`. A changed key costs one lookup for each length of a prefix.
 *
 * @module
 */

export class Prefixes<Client> {
  size = 0;
  /** The clients of each prefix, by the length of the prefix. */
  readonly #byLength = new Map<number, Map<string, Set<Client>>>();

  add(prefix: string, client: Client): void {
    const prefixes = this.#byLength.getOrInsert(prefix.length, new Map());
    if (!prefixes.has(prefix)) this.size++;
    prefixes.getOrInsert(prefix, new Set()).add(client);
  }

  remove(prefix: string, client: Client): void {
    const prefixes = this.#byLength.get(prefix.length);
    const clients = prefixes?.get(prefix);
    if (prefixes === undefined || clients?.delete(client) !== true || clients.size > 0) return;
    prefixes.delete(prefix);
    this.size--;
    if (prefixes.size === 0) this.#byLength.delete(prefix.length);
  }

  /** Visits each client that has a prefix of this key. */
  forEachClientOf(key: string, visit: (client: Client) => void): void {
    for (const [length, prefixes] of this.#byLength) {
      if (length <= key.length) prefixes.get(key.slice(0, length))?.forEach(client => void visit(client));
    }
  }
}
