/**
 * The command that ties faults, or stopped time, to the life of the program that sets them.
 *
 * @module
 */
import { type ArgumentReader, printDuration } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { quoteText, words } from '../quote.ts';
import { command } from './command-row.ts';
import { readSpeed } from './time.ts';

const STEPS = ['renew', 'off', 'expire'] as const;

export interface LeaseAction {
  readonly kind: 'lease';
  readonly name: string;
  /** A number is the duration of a new lease, in milliseconds. */
  readonly step: number | (typeof STEPS)[number];
  /** The speed that the holder is about to set. The new lease then covers this speed, and no fault. */
  readonly speed?: number;
}

function readLease(reader: ArgumentReader): LeaseAction {
  const name = reader.text('a name');
  const step = STEPS.find(word => reader.keyword(word)) ?? reader.durationMs();
  const lease = { kind: 'lease', name, step } as const;
  return typeof step === 'number' && reader.keyword('speed') ? { ...lease, speed: readSpeed(reader) } : lease;
}

async function runLease({ name, step, speed }: LeaseAction, context: ExecutionContext): Promise<void> {
  const { leases, speedLeases } = context;
  const holding = speedLeases.has(name) ? speedLeases : leases;
  if (step === 'off') await holding.end(name);
  else if (step === 'renew') holding.renew(name);
  else if (step === 'expire') await holding.expire(name);
  else if (speed === undefined) await leases.begin(name, step);
  else speedLeases.begin(name, step, speed);
}

export const LEASE_COMMANDS = {
  lease: command<LeaseAction>({
    group: 'session',
    forms: {
      'NAME DURATION': 'Starts a timer. If it runs out, the cluster removes the faults that were set since.',
      'NAME DURATION speed SPEED':
        'Starts a timer after which the cluster returns from SPEED to its earlier speed.',
      'NAME renew': 'Restarts the timer.',
      'NAME off': 'Ends the timer, and keeps the faults.',
      'NAME expire': 'Lets the timer run out now.',
    },
    examples: [
      'lease mine 5s',
      'lease mine 5s speed 0',
      'lease mine renew',
      'lease mine off',
      'lease mine expire',
    ],
    change: { stays: null },
    parse: readLease,
    print: ({ name, step, speed }) =>
      words(
        'lease',
        quoteText(name),
        typeof step === 'number' ? printDuration(step) : step,
        speed === undefined ? '' : words('speed', speed),
      ),
    run: async (action, context) => {
      await runLease(action, context);
      const hasEnded = action.step === 'off' || action.step === 'expire';
      return { text: hasEnded ? 'the lease has ended' : 'the lease runs' };
    },
    logs: { lease: null },
  }),
};
