/**
 * Finds challenges by name and parses their published command lines.
 *
 * @module
 */
import { Command } from 'commander';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { CHALLENGES, type Challenge } from '../challenge/challenges.ts';
import { type MaelstromFlags, withMaelstromOptions } from './maelstrom-options.ts';

export const idsOf = (challenges: readonly Challenge[]): string => challenges.map(({ id }) => id).join(', ');

/** @throws InvalidOperation */
export const challengeOf = (id: string): Challenge => {
  const known = CHALLENGES.find(challenge => challenge.id === id.toLowerCase());
  if (known !== undefined) return known;
  const parts = CHALLENGES.filter(challenge => challenge.id.startsWith(id) && id !== '');
  const expected = parts.length > 0 ? parts : CHALLENGES;
  throw new InvalidOperation(
    `expected list, or one of ${idsOf(expected)}${parts.length > 0 ? '' : ', raft'}, found ${id}`,
  );
};

export const publishedFlags = ({ line }: Challenge): MaelstromFlags =>
  withMaelstromOptions(new Command(), true).parse(line.split(' '), { from: 'user' }).opts<MaelstromFlags>();
