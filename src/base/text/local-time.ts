/**
 * Prints and reads moments in the time zone of this machine.
 *
 * @module
 */

const MINUTE_MS = 60_000;
const MOMENT =
  /^(?:(?<day>\d{4}-\d\d-\d\d)[T ])?(?<hour>[01]?\d|2[0-3])(?<rest>:[0-5]\d(?::[0-5]\d(?:\.\d+)?)?) ?(?<zone>Z|[+-]\d\d:?\d\d)?$/i;

/** Returns an ISO time with its offset, such as `2027-01-04T14:05:00.250+01:00`. */
export function localTime(timeMs: number): string {
  const offsetMs = -new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return new Date(timeMs + offsetMs).toISOString().replace('Z', `${offsetMs < 0 ? '-' : '+'}${offset}`);
}

/** Reads an ISO time, or a time of day, which means its last occurrence. Returns null for any other text. */
export function parseTime(text: string, nowMs: number): number | null {
  const { day, hour, rest, zone = '' } = MOMENT.exec(text.trim())?.groups ?? {};
  if (hour === undefined) return null;
  const on = (date: string): number => Date.parse(`${date}T${hour.padStart(2, '0')}${rest}${zone}`);
  const dayAfter = (days: number): string =>
    new Date(nowMs + days * 24 * 60 * MINUTE_MS).toISOString().slice(0, 10);
  // In another time zone, the date can differ from that of UTC in both directions.
  if (day === undefined)
    return [1, 0, -1, -2].map(days => on(dayAfter(days))).find(ms => ms <= nowMs) ?? null;
  // `Date` would take February 30 for a day in March.
  return Number.isNaN(on(day)) || !new Date(day).toISOString().startsWith(day) ? null : on(day);
}
