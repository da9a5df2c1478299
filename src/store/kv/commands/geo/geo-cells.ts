/**
 * Encodes positions on earth as scores of a sorted set (geohash). The world is halved 26 times in each direction. The bits that tell which half was
 * chosen are interleaved to 52 bits, so nearby positions usually have similar scores. Constants and bit order are those of Redis, because clients and
 * dumps contain such scores.
 *
 * @module
 */
import { powerOfTwo } from '../../../math/binary-exponent.ts';
import type { MathFunctions } from '../../../math/math-functions.ts';

export interface Position {
  readonly longitude: number;
  readonly latitude: number;
}

export interface Bounds {
  readonly min: number;
  readonly max: number;
}

export const LONGITUDES: Bounds = { min: -180, max: 180 };
/** Latitudes between which the Mercator projection is a square. */
export const LATITUDES: Bounds = { min: -85.05112878, max: 85.05112878 };
const ALL_LATITUDES: Bounds = { min: -90, max: 90 };

export const FINEST_STEP = 26;
const HALF_BITS = 13;
const HALF = 2 ** HALF_BITS;
const WOVEN_HALF = 2 ** (2 * HALF_BITS);
const EARTH_RADIUS_M = 6_372_797.560856;
const RADIANS = Math.PI / 180;

/** A cell of the grid with 2^`step` columns and 2^`step` rows. */
export interface Cell {
  readonly column: number;
  readonly row: number;
  readonly step: number;
}

export function cellAt({ longitude, latitude }: Position, step: number, latitudes: Bounds = LATITUDES): Cell {
  return { column: indexOf(longitude, LONGITUDES, step), row: indexOf(latitude, latitudes, step), step };
}

function indexOf(value: number, { min, max }: Bounds, step: number): number {
  return Math.floor(((value - min) / (max - min)) * (1 << step));
}

/**
 * Returns the neighbour at this distance. The grid wraps around in both directions. A position exactly on the last meridian has its own column after
 * the others, as in Redis.
 */
export function neighbour({ column, row, step }: Cell, columns: number, rows: number): Cell {
  return { column: moved(column, columns, step), row: moved(row, rows, step), step };
}

function moved(index: number, by: number, step: number): number {
  const size = 1 << step;
  return by === 0 ? index : (index + by + size) % size;
}

export function areaOf({ column, row, step }: Cell): {
  readonly longitude: Bounds;
  readonly latitude: Bounds;
} {
  return { longitude: sliceOf(column, step, LONGITUDES), latitude: sliceOf(row, step, LATITUDES) };
}

function sliceOf(index: number, step: number, all: Bounds): Bounds {
  return { min: edgeOf(index, step, all), max: edgeOf(index + 1, step, all) };
}

const edgeOf = (index: number, step: number, { min, max }: Bounds): number =>
  min + (index / (1 << step)) * (max - min);

/** Returns the range of scores of all positions in a cell: from `start` (included) to `end` (not included). */
export function scoresIn(cell: Cell): { readonly start: number; readonly end: number } {
  const width = powerOfTwo(2 * (FINEST_STEP - cell.step));
  return { start: woven(cell) * width, end: woven(cell, 1) * width };
}

/** Interleaves the bits of column and row, column first. `more` is added before a number beyond 2^53 is rounded. */
function woven({ column, row }: Cell, more = 0): number {
  const high = 2 * spread(Math.floor(column / HALF)) + spread(Math.floor(row / HALF));
  return high * WOVEN_HALF + (2 * spread(column % HALF) + spread(row % HALF) + more);
}

/** Inserts a zero before each of 14 bits. */
function spread(bits: number): number {
  let spaced = (bits | (bits << 8)) & 0x00ff00ff;
  spaced = (spaced | (spaced << 4)) & 0x0f0f0f0f;
  spaced = (spaced | (spaced << 2)) & 0x33333333;
  return (spaced | (spaced << 1)) & 0x55555555;
}

/** Removes every second bit. */
function gather(spaced: number): number {
  let bits = spaced & 0x55555555;
  bits = (bits | (bits >> 1)) & 0x33333333;
  bits = (bits | (bits >> 2)) & 0x0f0f0f0f;
  bits = (bits | (bits >> 4)) & 0x00ff00ff;
  return (bits | (bits >> 8)) & 0xffff;
}

export function scoreOfPosition(position: Position): number {
  return woven(cellAt(position, FINEST_STEP));
}

/** Returns the centre of the finest cell. */
export function positionOfScore(score: number): Position {
  const high = Math.floor(score / WOVEN_HALF);
  const low = Math.trunc(score) - Math.trunc(score / WOVEN_HALF) * WOVEN_HALF;
  return {
    longitude: middleOf(gather(high >> 1) * HALF + gather(low >> 1), LONGITUDES),
    latitude: middleOf(gather(high) * HALF + gather(low), LATITUDES),
  };
}

function middleOf(index: number, all: Bounds): number {
  const middle = (edgeOf(index, FINEST_STEP, all) + edgeOf(index + 1, FINEST_STEP, all)) / 2;
  return Math.max(all.min, Math.min(all.max, middle));
}

const GEOHASH_LETTERS = '0123456789bcdefghjkmnpqrstuvwxyz';

/** Returns the geohash as geohash.org writes it: eleven letters, of which 52 bits determine ten. Its grid extends to the poles. */
export function geohashText(position: Position): string {
  const bits = woven(cellAt(position, FINEST_STEP, ALL_LATITUDES));
  let text = '';
  for (let shift = 2 * FINEST_STEP - 5; shift > 0; shift -= 5) {
    text += GEOHASH_LETTERS[Math.floor(bits / powerOfTwo(shift)) & 31];
  }
  return `${text}0`;
}

/** A position with the cosine of its latitude. The cosine is the slowest part of a distance, so a search computes it once for each position. */
export interface Point extends Position {
  readonly cosine: number;
}

export function pointAt(math: MathFunctions, { longitude, latitude }: Position): Point {
  return { longitude, latitude, cosine: math.cos(latitude * RADIANS) };
}

/** Returns the distance along the surface in metres (haversine formula). */
export function distanceBetween(math: MathFunctions, a: Point, b: Point): number {
  const u = math.sin((b.latitude * RADIANS - a.latitude * RADIANS) / 2);
  const v = math.sin((b.longitude * RADIANS - a.longitude * RADIANS) / 2);
  return 2 * EARTH_RADIUS_M * math.asin(Math.sqrt(u * u + a.cosine * b.cosine * v * v));
}

/** Converts metres to degrees: northwards here, eastwards at a given latitude in `degreesEast`. */
export function degreesNorth(metres: number): number {
  return metres / EARTH_RADIUS_M / RADIANS;
}

export function degreesEast(math: MathFunctions, metres: number, latitude: number): number {
  return metres / EARTH_RADIUS_M / math.cos(latitude * RADIANS) / RADIANS;
}
