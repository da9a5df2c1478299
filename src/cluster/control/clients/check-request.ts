/**
 * Rejects client faults with invalid or implausible values.
 *
 * @module
 */

import {
  type ClientEffect,
  type ClientFaultRequest,
  ERROR_CODES,
} from '../../../contract/calls/client-fault.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import { isRedisCommand } from './redis-commands.ts';

const LONGEST_MS = 24 * 3_600_000;
const isCount = (value: number): boolean => Number.isInteger(value) && value >= 1 && value <= 0x7fff_ffff;
const isTime = (value: number): boolean => value > 0 && value <= LONGEST_MS;

/** @throws ControlError `bad-value` */
export function checkRequest({
  commands,
  next,
  after,
  probability,
  forMs,
  effect,
}: ClientFaultRequest): void {
  const [name = ''] = commands?.name?.split('|') ?? [];
  if (name !== '' && !isRedisCommand(name)) fail('command', 'a Redis command', name);
  if (next !== null && !isCount(next)) fail('next', 'a whole number from 1 on', next);
  if (after !== undefined && !(isCount(after) && next === 1))
    fail('nth', 'a whole number from 1 on, without next', after + 1);
  if (!(probability >= 0 && probability <= 1)) fail('probability', '0 to 1', probability);
  if (forMs !== null && !isTime(forMs)) fail('forMs', 'up to a day', forMs);
  checkEffect(effect);
}

function checkEffect(effect: ClientEffect): void {
  if (effect.kind === 'hold') {
    const [name = ''] = effect.until?.name?.split('|') ?? [];
    if (name !== '' && !isRedisCommand(name)) fail('until', 'a Redis command', name);
    if (effect.withinMs !== null && !isTime(effect.withinMs))
      fail('withinMs', 'up to a day', effect.withinMs);
  }
  if (effect.kind === 'error' && !ERROR_CODES.includes(effect.code)) {
    fail('code', ERROR_CODES.join(', '), effect.code);
  }
  if (effect.kind === 'delay' && !isTime(effect.delayMs)) fail('delayMs', 'up to a day', effect.delayMs);
  if (effect.kind === 'slow' && !(effect.bytesPerSecond >= 1)) {
    fail('bytesPerSecond', 'at least 1', effect.bytesPerSecond);
  }
}

function fail(name: string, expected: string, found: unknown): never {
  throw new ControlError('bad-value', `${name}: expected ${expected}, found ${found}`);
}
