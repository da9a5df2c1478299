/**
 * Adds the parts of the language that the source uses, and that some supported browsers lack. The build puts this module into each page.
 *
 * @module
 */
type Table = Pick<Map<unknown, unknown>, 'has' | 'get' | 'set'>;

const METHODS = {
  getOrInsert(this: Table, key: unknown, value: unknown): unknown {
    if (!this.has(key)) this.set(key, value);
    return this.get(key);
  },
  getOrInsertComputed(this: Table, key: unknown, compute: (key: unknown) => unknown): unknown {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key);
  },
};

function provide(owner: object, name: string, value: unknown): void {
  if (!(name in owner)) Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

for (const { prototype } of [Map, WeakMap]) {
  for (const [name, method] of Object.entries(METHODS)) provide(prototype, name, method);
}
// esbuild's form of `using` looks for these symbols.
for (const name of ['dispose', 'asyncDispose']) provide(Symbol, name, Symbol.for(`Symbol.${name}`));

export {};
