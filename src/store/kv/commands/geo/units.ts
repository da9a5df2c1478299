/**
 * Parses positions, distances and their units.
 *
 * @module
 */
import { parseDouble } from '../../numbers/double.ts';
import { NOT_A_FLOAT } from '../../replies/error-replies.ts';
import { type ErrorReply, error } from '../../replies/reply.ts';
import type { Shape } from './geo-area.ts';
import { LATITUDES, LONGITUDES, type Position } from './geo-cells.ts';

const UNKNOWN_UNIT = error('ERR unsupported unit provided. please use M, KM, FT, MI');
const METRES: ReadonlyMap<string, number> = new Map([
  ['M', 1],
  ['KM', 1000],
  ['FT', 0.3048],
  ['MI', 1609.34],
]);

/** Returns the length of a unit in metres. */
export function parseUnit(text: string): number | ErrorReply {
  return METRES.get(text.toUpperCase()) ?? UNKNOWN_UNIT;
}

export function parsePlace(longitudeText: string, latitudeText: string): Position | ErrorReply {
  const longitude = parseDouble(longitudeText);
  const latitude = parseDouble(latitudeText);
  if (longitude === null || latitude === null) return NOT_A_FLOAT;
  const isOnMap =
    longitude >= LONGITUDES.min &&
    longitude <= LONGITUDES.max &&
    latitude >= LATITUDES.min &&
    latitude <= LATITUDES.max;
  if (isOnMap) return { longitude, latitude };
  return error(`ERR invalid longitude,latitude pair ${sixPlaces(longitude)},${sixPlaces(latitude)}`);
}

function sixPlaces(value: number): string {
  if (Number.isFinite(value)) return value.toFixed(6);
  return value > 0 ? 'inf' : '-inf';
}

export interface MeasuredShape {
  readonly shape: Shape;
  /** Length in metres of the unit that the command names. Distances in the reply use this unit. */
  readonly unit: number;
}

export function parseCircle(radiusText: string, unitText: string): MeasuredShape | ErrorReply {
  const radius = parseDouble(radiusText);
  if (radius === null) return error('ERR need numeric radius');
  if (radius < 0) return error('ERR radius cannot be negative');
  const unit = parseUnit(unitText);
  return typeof unit === 'number' ? { shape: { kind: 'circle', radius: radius * unit }, unit } : unit;
}

export function parseBox(
  widthText: string,
  heightText: string,
  unitText: string,
): MeasuredShape | ErrorReply {
  const width = parseDouble(widthText);
  if (width === null) return error('ERR need numeric width');
  const height = parseDouble(heightText);
  if (height === null) return error('ERR need numeric height');
  if (width < 0 || height < 0) return error('ERR height or width cannot be negative');
  const unit = parseUnit(unitText);
  if (typeof unit !== 'number') return unit;
  return { shape: { kind: 'box', width: width * unit, height: height * unit }, unit };
}
