/**
 * Waits until a condition is met, for example on the status.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { ControlError } from './control-error.ts';

const POLL_MS = 20;

/** Checks the condition at an interval. @throws ControlError `timeout` with `what` in the message */
export async function waitUntil(what: string, condition: () => boolean, limitMs: number): Promise<void> {
  const endMs = performance.now() + limitMs;
  while (!condition()) {
    if (performance.now() > endMs) {
      throw new ControlError('timeout', `waited ${limitMs} ms for ${what}`);
    }
    await delay(POLL_MS);
  }
}
