/**
 * Stores terms and indexes as 64-bit little-endian numbers. The values stay below 2^53.
 *
 * @module
 */
const HIGH = 0x1_0000_0000;

export function setUint53(view: DataView, position: number, value: number): void {
  view.setUint32(position, value % HIGH, true);
  view.setUint32(position + 4, Math.floor(value / HIGH), true);
}

export function getUint53(view: DataView, position: number): number {
  const low = view.getUint32(position, true);
  const high = view.getUint32(position + 4, true);
  // V8 stores a sum with a large product as a floating-point number. Every entry and message would then get another hidden class.
  return high === 0 ? low : low + high * HIGH;
}
