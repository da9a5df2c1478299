/**
 * Chooses the text of scores and double replies by the format level. Clients and scripts get the same text, because they compare each other's.
 *
 * @module
 */
import { REDIS_8_LEVEL } from './level.ts';
import { formatDouble, formatNumber } from './numbers/double.ts';

export const doubleFormatAt = (level: number): ((value: number) => string) =>
  level < REDIS_8_LEVEL ? formatDouble : formatNumber;
