/**
 * Commands for positions on earth: the rows of the command table, and the commands on single positions.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import {
  BY_ARGUMENTS,
  ORDERED_WRITE,
  reweighted,
  searching,
  sizedBelowLevel4,
  weighted,
  withSetup,
} from '../../execution/costs.ts';
import { behindWords, ONE_KEY, TWO_KEYS } from '../../execution/key-places.ts';
import { wholeReach } from '../../execution/reach.ts';
import { inSteps } from '../../execution/steps.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { NIL, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import { zadd } from '../sorted-sets/add.ts';
import {
  distanceBetween,
  geohashText,
  type Position,
  pointAt,
  positionOfScore,
  scoreOfPosition,
} from './geo-cells.ts';
import { distanceReply, positionReply, radiusAroundMember, radiusAroundPlace, search } from './search.ts';
import { parsePlace, parseUnit } from './units.ts';

/** Converts positions to scores and runs ZADD. */
function geoadd(context: Context, [key = '', ...words]: readonly string[]): Reply {
  const isPlace = words.findIndex(word => !/^(nx|xx|ch)$/i.test(word));
  const first = isPlace < 0 ? words.length : isPlace;
  const options = words.slice(0, first);
  const has = (name: string) => options.some(option => option.toUpperCase() === name);
  if ((words.length - first) % 3 !== 0 || (has('NX') && has('XX'))) return SYNTAX_ERROR;
  const scored: string[] = [];
  for (let at = first; at < words.length; at += 3) {
    const place = parsePlace(words[at] ?? '', words[at + 1] ?? '');
    if ('kind' in place) return place;
    scored.push(String(scoreOfPosition(place)), words[at + 2] ?? '');
  }
  return zadd(context, [key, ...options, ...scored]);
}

/** Replies to each member. `describe` receives undefined if the member does not exist. */
function eachPosition(
  describe: (position: Position | undefined, level: number) => Reply,
): Command['execute'] {
  return (context, [key = '', ...members]) => {
    const set = context.collection(key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    return members.map(member => {
      const score = set?.scoreOf(member);
      return describe(score === undefined ? undefined : positionOfScore(score), context.level);
    });
  };
}

function geodist(context: Context, args: readonly string[]): Reply {
  const [key = '', from = '', to = '', unitText = 'm', ...rest] = args;
  if (rest.length > 0) return SYNTAX_ERROR;
  const unit = parseUnit(unitText);
  if (typeof unit !== 'number') return unit;
  const set = context.collection(key, 'zset');
  if (set === WRONG) return WRONG_TYPE;
  const [a, b] = [set?.scoreOf(from), set?.scoreOf(to)];
  if (a === undefined || b === undefined) return NIL;
  const pointOf = (score: number) => pointAt(context.math, positionOfScore(score));
  return distanceReply(distanceBetween(context.math, pointOf(a), pointOf(b)) / unit);
}

const SEARCH = withSetup(60, weighted(4, searching(null)));
const STORING_SEARCH = withSetup(60, weighted(4, searching(wholeReach)));

const reads = { access: 'read', family: 'geo', keys: ONE_KEY } as const;
const writes = { access: 'write', family: 'geo', keys: ONE_KEY } as const;
const storing = (from: number) => ({
  ...ONE_KEY,
  others: behindWords(['STORE', 'STOREDIST'], from),
  specification: `1 0,1,0 | STORE:${from} 0,1,0 | STOREDIST:${from} 0,1,0`,
});

export const GEO_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'geoadd',
    opcode: 260,
    arity: -5,
    cost: sizedBelowLevel4(ORDERED_WRITE),
    keyFlags: 'RW update',
    events: ['zadd'],
    summary: 'Adds places',
    execute: geoadd,
  },
  {
    ...reads,
    name: 'geopos',
    opcode: 261,
    arity: -2,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    summary: 'Returns longitude and latitude of places',
    execute: eachPosition((position, level) =>
      position === undefined ? NULL_ARRAY : positionReply(position, level),
    ),
  },
  {
    ...reads,
    name: 'geodist',
    opcode: 262,
    arity: -4,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    summary: 'Returns the distance between two places',
    execute: geodist,
  },
  {
    ...reads,
    name: 'geohash',
    opcode: 263,
    arity: -2,
    cost: reweighted(4, sizedBelowLevel4(BY_ARGUMENTS)),
    summary: 'Returns the geohashes of places',
    execute: eachPosition(position => (position === undefined ? NIL : geohashText(position))),
  },
  {
    ...reads,
    name: 'geosearch',
    opcode: 264,
    arity: -7,
    cost: SEARCH,
    summary: 'Returns the places in a circle or a box',
    ...inSteps(search({ name: 'geosearch', mayStore: false, isFree: true })),
  },
  {
    ...writes,
    name: 'geosearchstore',
    opcode: 265,
    arity: -8,
    cost: STORING_SEARCH,
    keyFlags: 'OW update|RO access',
    keys: TWO_KEYS,
    summary: 'Stores the places in a circle or a box',
    ...inSteps(search({ name: 'geosearchstore', mayStore: false, isFree: true })),
  },
  {
    ...writes,
    name: 'georadius',
    opcode: 266,
    arity: -6,
    cost: STORING_SEARCH,
    keyFlags: 'RO access|OW update',
    events: ['georadiusstore'],
    keys: storing(6),
    reading: 'georadius_ro',
    summary: 'Returns or stores the places around a position',
    ...inSteps(radiusAroundPlace({ name: 'georadius', mayStore: true, isFree: false })),
  },
  {
    ...writes,
    name: 'georadiusbymember',
    opcode: 267,
    arity: -5,
    cost: STORING_SEARCH,
    keyFlags: 'RO access|OW update',
    events: ['georadiusstore'],
    keys: storing(5),
    reading: 'georadiusbymember_ro',
    summary: 'Returns or stores the places around another place',
    ...inSteps(radiusAroundMember({ name: 'georadiusbymember', mayStore: true, isFree: false })),
  },
  {
    ...reads,
    name: 'georadius_ro',
    opcode: 268,
    arity: -6,
    cost: SEARCH,
    summary: 'Returns the places around a position',
    ...inSteps(radiusAroundPlace({ name: 'georadius_ro', mayStore: false, isFree: false })),
  },
  {
    ...reads,
    name: 'georadiusbymember_ro',
    opcode: 269,
    arity: -5,
    cost: SEARCH,
    summary: 'Returns the places around another place',
    ...inSteps(radiusAroundMember({ name: 'georadiusbymember_ro', mayStore: false, isFree: false })),
  },
];
