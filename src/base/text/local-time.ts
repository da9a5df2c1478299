/**
 * Prints and reads moments in the time zone of this machine.
 *
 * @module
 */

const MINUTE_MS = 60_000;
const MOMENT =
  /^(?:(?<day>\d{4}-\d\d-\d\d)[T ])?(?<hour>[01]?\d|2[0-3])(?<rest>:[0-5]\d(?::[0-5]\d(?:\.\d+)?)?) ?(?<zone>Z|UTC|[+-]\d\d:?\d\d)?$/i;
const AGO =
  /^(?<amount>\d+(?:\.\d+)?) ?(?<unit>s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:ours?)?)(?: ago)?$/i;
const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: MINUTE_MS, h: 60 * MINUTE_MS };

/** Returns an ISO time with its offset, such as `2027-01-04T14:05:00.250+01:00`. */
export function localTime(timeMs: number): string {
  const offsetMs = -new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return new Date(timeMs + offsetMs).toISOString().replace('Z', `${offsetMs < 0 ? '-' : '+'}${offset}`);
}

/** Reads an ISO time, a time of day, which means its last occurrence, or an age such as `10m`. Returns null for any other text. */
export function parseTime(text: string, nowMs: number): number | null {
  const { amount, unit = '' } = AGO.exec(text.trim())?.groups ?? {};
  if (amount !== undefined)
    return Math.max(0, nowMs - Math.round(Number(amount) * (UNIT_MS[unit.charAt(0).toLowerCase()] ?? 0)));
  const { day, hour, rest, zone = '' } = MOMENT.exec(text.trim())?.groups ?? {};
  if (hour === undefined) return null;
  const on = (date: string): number =>
    Date.parse(`${date}T${hour.padStart(2, '0')}${rest}${zone.replace(/utc/i, 'Z')}`);
  const dayAfter = (days: number): string =>
    new Date(nowMs + days * 24 * 60 * MINUTE_MS).toISOString().slice(0, 10);
  // In another time zone, the date can differ from that of UTC in both directions.
  if (day === undefined)
    return [1, 0, -1, -2].map(days => on(dayAfter(days))).find(ms => ms <= nowMs) ?? null;
  // `Date` would take February 30 for a day in March.
  return Number.isNaN(on(day)) || !new Date(day).toISOString().startsWith(day) ? null : on(day);
}

/** Whether a time names its day, or is an age. A time of day alone may mean yesterday. */
export const isDated = (text: string): boolean =>
  AGO.test(text.trim()) || MOMENT.exec(text.trim())?.groups?.day !== undefined;

/** Returns the length of the last unit that a time names: a minute for `14:05`. An age such as `10m` names one millisecond. */
export function lastUnitMs(text: string): number {
  const { rest } = MOMENT.exec(text.trim())?.groups ?? {};
  if (rest === undefined || rest.includes('.')) return 1;
  return rest.lastIndexOf(':') === 0 ? MINUTE_MS : 1_000;
}

/** At the end of daylight saving time, a local time comes twice. Returns its second occurrence after `timeMs`, or null. */
export function repetitionOf(text: string, timeMs: number): number | null {
  const { hour, zone } = MOMENT.exec(text.trim())?.groups ?? {};
  if (hour === undefined || zone !== undefined) return null;
  const offsetAt = (ms: number): number => new Date(ms).getTimezoneOffset() * MINUTE_MS;
  const offsetMs = offsetAt(timeMs + 120 * MINUTE_MS);
  const laterMs = timeMs + offsetMs - offsetAt(timeMs);
  return laterMs > timeMs && offsetAt(laterMs) === offsetMs ? laterMs : null;
}
