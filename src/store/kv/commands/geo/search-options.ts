/**
 * Options of the commands that search for positions.
 *
 * @module
 */

import { parsePosition } from '../../numbers/integer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../replies/error-replies.ts';
import { type ErrorReply, error } from '../../replies/reply.ts';
import type { Position } from './geo-cells.ts';
import { type MeasuredShape, parseBox, parseCircle, parsePlace } from './units.ts';

/** Properties that depend on the command name. */
export interface SearchForm {
  readonly name: string;
  /** Whether the options STORE and STOREDIST may name a key for the result. */
  readonly mayStore: boolean;
  /** Whether centre and area are given by options instead of fixed arguments. */
  readonly isFree: boolean;
}

export interface SearchOptions {
  readonly withDistance: boolean;
  readonly withHash: boolean;
  readonly withPosition: boolean;
  readonly order: 'ASC' | 'DESC' | null;
  /** Maximum number of results; infinity: no limit. */
  readonly count: number;
  /** Whether the first results found are enough, even if they are not the nearest (ANY). */
  readonly isAny: boolean;
  readonly storeAt: string | null;
  readonly storesDistance: boolean;
  readonly centre: Position | null;
  readonly area: MeasuredShape | null;
}

type Draft = { -readonly [Name in keyof SearchOptions]: SearchOptions[Name] } & {
  /** Options that were used for the centre and the area. The same option may be repeated, but not combined with the other one. */
  from: 'FROMMEMBER' | 'FROMLONLAT' | null;
  by: 'BYRADIUS' | 'BYBOX' | null;
};

/** Returns the position of a member, or null if the key is missing. */
export type FindMember = (member: string) => Position | ErrorReply | null;

export function parseSearchOptions(
  words: readonly string[],
  form: SearchForm,
  findMember: FindMember,
): SearchOptions | ErrorReply {
  const draft: Draft = {
    withDistance: false,
    withHash: false,
    withPosition: false,
    order: null,
    count: Number.POSITIVE_INFINITY,
    isAny: false,
    storeAt: null,
    storesDistance: false,
    centre: null,
    area: null,
    from: null,
    by: null,
  };
  for (let at = 0; at < words.length;) {
    const taken = takeOption(draft, words.slice(at), form, findMember);
    if (typeof taken !== 'number') return taken;
    at += taken;
  }
  return check(draft, form);
}

/** @returns number of words that the first option takes */
function takeOption(
  draft: Draft,
  [word = '', ...values]: readonly string[],
  form: SearchForm,
  findMember: FindMember,
): number | ErrorReply {
  const option = word.toUpperCase();
  const [first = ''] = values;
  switch (option) {
    case 'WITHDIST':
      draft.withDistance = true;
      return 1;
    case 'WITHHASH':
      draft.withHash = true;
      return 1;
    case 'WITHCOORD':
      draft.withPosition = true;
      return 1;
    case 'ANY':
      draft.isAny = true;
      return 1;
    case 'ASC':
    case 'DESC':
      draft.order = option;
      return 1;
    case 'COUNT':
      return values.length < 1 ? SYNTAX_ERROR : takeCount(draft, first);
    case 'STORE':
    case 'STOREDIST':
      if (option === 'STOREDIST' && form.name === 'geosearchstore') {
        draft.storesDistance = true;
        return 1;
      }
      if (!form.mayStore || values.length < 1) return SYNTAX_ERROR;
      draft.storeAt = first;
      draft.storesDistance = option === 'STOREDIST';
      return 2;
    default:
      return form.isFree ? takeArea(draft, option, values, findMember) : SYNTAX_ERROR;
  }
}

function takeCount(draft: Draft, text: string): number | ErrorReply {
  const count = parsePosition(text);
  if (count === null) return NOT_AN_INTEGER;
  if (count <= 0) return error('ERR COUNT must be > 0');
  draft.count = count;
  return 2;
}

function takeArea(
  draft: Draft,
  option: string,
  values: readonly string[],
  findMember: FindMember,
): number | ErrorReply {
  const [first = '', second = '', third = ''] = values;
  if (option === 'FROMMEMBER' && values.length >= 1 && draft.from !== 'FROMLONLAT') {
    const centre = findMember(first);
    if (centre !== null && 'kind' in centre) return centre;
    [draft.centre, draft.from] = [centre, option];
    return 2;
  }
  if (option === 'FROMLONLAT' && values.length >= 2 && draft.from !== 'FROMMEMBER') {
    const centre = parsePlace(first, second);
    if ('kind' in centre) return centre;
    [draft.centre, draft.from] = [centre, option];
    return 3;
  }
  const isCircle = option === 'BYRADIUS' && values.length >= 2 && draft.by !== 'BYBOX';
  const isBox = option === 'BYBOX' && values.length >= 3 && draft.by !== 'BYRADIUS';
  if (!isCircle && !isBox) return SYNTAX_ERROR;
  const area = isCircle ? parseCircle(first, second) : parseBox(first, second, third);
  if ('kind' in area) return area;
  [draft.area, draft.by] = [area, isCircle ? 'BYRADIUS' : 'BYBOX'];
  return isCircle ? 3 : 4;
}

function check(draft: Draft, { name, isFree }: SearchForm): SearchOptions | ErrorReply {
  const { withDistance, withHash, withPosition, storeAt, isAny, count } = draft;
  const isStored = storeAt !== null || name === 'geosearchstore';
  if (isStored && (withDistance || withHash || withPosition)) {
    const who = isFree ? 'GEOSEARCHSTORE' : 'STORE option in GEORADIUS';
    return error(`ERR ${who} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`);
  }
  if (isFree && draft.from === null) {
    return error(`ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ${name}`);
  }
  if (isFree && draft.by === null) {
    return error(`ERR exactly one of BYRADIUS and BYBOX can be specified for ${name}`);
  }
  return isAny && !Number.isFinite(count) ? error('ERR the ANY argument requires COUNT argument') : draft;
}
