/**
 * The three members of `process` that code in the lab may use. The virtual clock replaces the first two while a simulation runs.
 *
 * @module
 */
const nowNs = (): number => Math.round(performance.now() * 1e6);

const members = {
  nextTick: (action: (...given: unknown[]) => void, ...given: unknown[]) =>
    queueMicrotask(() => action(...given)),
  hrtime: Object.assign(() => [Math.floor(nowNs() / 1e9), nowNs() % 1e9], { bigint: () => BigInt(nowNs()) }),
  platform: 'browser',
};

Object.assign(globalThis, { process: members });

export {};
