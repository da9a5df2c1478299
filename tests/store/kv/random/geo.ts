/**
 * Random commands about geographic positions.
 *
 * @module
 */
import type { Words } from '../replica.ts';
import type { Random, Template } from './random.ts';

/** Positions that are far apart, close together, or at the edges of the map. */
const PLACES = [
  ...['13.361389 38.115556', '15.087269 37.502669', '2.349014 48.864716', '2.35 48.86', '-0.1276 51.5072'],
  ...['151.2093 -33.8688', '-70.6693 -33.4489', '179.9 10', '-179.9 10', '0 0', '0 84', '10 -84.9', '180 85'],
  ...['13.4 38.1', '13.3614 38.1156', '-180 -85', '30 66.5', '31 80.5'],
].map(text => text.split(' '));

/** Returns a position that no other member has, because Redis leaves the order of two members at the same place open. */
function apart(r: Random): Words {
  const [longitude = '', latitude = ''] = position(r);
  const isNumber = /^-?[\d.]+$/.test(longitude);
  return [isNumber ? (Number(longitude) + r.draw(1_000_000) / 1e7).toFixed(7) : longitude, latitude];
}

const member = (r: Random) => r.pick(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j']);
const position = (r: Random): Words =>
  r.draw(25) === 0
    ? r.pick([
        ['181', '0'],
        ['x', '0'],
        ['0', '86'],
      ])
    : r.pick(PLACES);
const unit = (r: Random) => r.pick(r.draw(15) === 0 ? ['yd', 'M'] : ['m', 'km', 'ft', 'mi']);
const size = (r: Random) =>
  r.pick(['0', '1', '50', '200', '1000', '5000', '20000', '300000', ...r.sometimes(9, '-1', 'x')]);

const circle = (r: Random): Words => [size(r), unit(r)];
const order = (r: Random): Words => [
  ...r.sometimes(2, r.pick(['asc', 'desc'])),
  ...r.sometimes(4, 'count', r.pick(['1', '3', '0', 'x'])),
];
const details = (r: Random): Words => [
  ...r.sometimes(3, 'withdist'),
  ...r.sometimes(3, 'withcoord'),
  ...r.sometimes(4, 'withhash'),
];
const area = (r: Random): Words => [
  ...r.pick([() => ['frommember', member(r)], () => ['fromlonlat', ...position(r)]])(),
  ...r.pick([() => ['byradius', ...circle(r)], () => ['bybox', size(r), size(r), unit(r)]])(),
];

export const GEO_TEMPLATES: readonly Template[] = [
  r => ['geoadd', r.key(), ...r.several(4, () => [...apart(r), member(r)])],
  r => ['geoadd', r.key(), ...r.several(4, () => [...apart(r), member(r)])],
  r => ['geoadd', r.key(), ...r.several(2, () => r.pick(['nx', 'xx', 'ch'])), ...apart(r), member(r)],
  r => ['geopos', r.key(), ...r.several(3, () => member(r))],
  r => ['geohash', r.key(), ...r.several(3, () => member(r))],
  r => ['geodist', r.key(), member(r), member(r), ...r.sometimes(2, unit(r))],
  r => ['geosearch', r.key(), ...area(r), ...order(r), ...details(r)],
  r => ['geosearch', r.key(), ...area(r), ...order(r), ...details(r)],
  r => ['geosearch', r.key(), ...area(r), ...r.sometimes(1, 'count', '2'), ...r.sometimes(2, 'any')],
  r => ['geosearchstore', r.key(), r.key(), ...area(r), ...order(r)],
  r => [
    r.pick(['georadius', 'georadius_ro']),
    r.key(),
    ...position(r),
    ...circle(r),
    ...order(r),
    ...details(r),
  ],
  r => ['georadius', r.key(), ...position(r), ...circle(r), 'store', r.key()],
  r => [
    ...[r.pick(['georadiusbymember', 'georadiusbymember_ro']), r.key(), member(r)],
    ...[...circle(r), ...order(r), ...details(r)],
  ],
  r => ['zrange', r.key(), '0', '-1', 'withscores'],
  r => ['zrem', r.key(), member(r)],
  r => ['del', r.key()],
];
