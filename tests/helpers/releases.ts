/**
 * The released versions, for the tests of compatibility.
 *
 * @module
 */
import { isLong } from './long-form.ts';

interface Release {
  readonly version: string;
  readonly commit: string;
  /** Highest format level that the release knows. */
  readonly level: number;
}

/** The last release of each format level and of each minor version, oldest first. A row never changes. */
export const RELEASES: readonly Release[] = [
  { version: '0.1.0', commit: 'a4ebaac', level: 1 },
  { version: '0.1.0', commit: '29cb797', level: 2 },
  { version: '0.1.0', commit: 'e29ea72', level: 3 },
  { version: '0.2.0', commit: '446a621', level: 4 },
  { version: '0.2.0', commit: 'c54a317', level: 5 },
  { version: '0.3.0', commit: '409d913', level: 6 },
  { version: '0.4.0', commit: 'c380c25', level: 7 },
  { version: '0.5.0', commit: '42651a0', level: 8 },
  { version: '0.6.0', commit: '4d31698', level: 9 },
  { version: '0.7.0', commit: 'aaa15de', level: 10 },
  { version: '0.8.0', commit: '00a817b', level: 10 },
  { version: '0.9.0', commit: '95634fb', level: 11 },
  { version: '0.10.0', commit: 'dc37240', level: 12 },
  { version: '0.11.0', commit: '0827074', level: 13 },
  { version: '0.12.0', commit: 'cb9fee9', level: 14 },
  { version: '0.13.0', commit: '7aa713a', level: 14 },
  { version: '0.14.0', commit: '30a0b19', level: 14 },
  { version: '0.15.0', commit: 'a6c6aba', level: 14 },
  { version: '0.16.0', commit: '42ce937', level: 14 },
  { version: '0.17.0', commit: 'cad1d2f', level: 15 },
];

export const RELEASED_LEVEL = Math.max(...RELEASES.map(({ level }) => level));

/** Returns the releases to try. The short form tries the newest release, and `few - 1` older ones at equal distances. */
export const releasesToTry = (few: number): readonly Release[] =>
  isLong
    ? RELEASES
    : RELEASES.filter((_, at) => (RELEASES.length - 1 - at) % Math.ceil(RELEASES.length / few) === 0);
