/**
 * Commands that control how fast time passes between the nodes.
 *
 * @module
 */

import type { ClusterAction, FollowEnd } from '../../../common/actions/action.ts';
import { MESSAGE_TYPES } from '../../../router/message-language.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { words } from '../quote.ts';
import { command } from './command-row.ts';

const CLOCKS = ['real-clocks', 'all-clocks'] as const;

export interface Speed {
  readonly kind: 'speed';
  readonly speed: number;
  /** Whether TTLs keep real time, which is the default, or slow down too. */
  readonly clocks?: (typeof CLOCKS)[number];
}

/** Maximum duration of a step in a cluster whose time is almost stopped. */
const LONGEST_STEP_MS = 100_000;

const STEP_EXPECTATION = `event, drop, term, or a message type: ${MESSAGE_TYPES.join(', ')}`;

export const readSpeed = (reader: ArgumentReader): number =>
  reader.number('a speed from 0 to 1', speed => speed >= 0 && speed <= 1);

export const TIME_COMMANDS = {
  speed: command<{ readonly kind: 'show-speed' } | Speed>({
    group: 'time',
    forms: {
      '[SPEED]':
        'Sets the speed of elections, heartbeats and messages: 1 is real time, 0.1 ten times slower, 0 stopped. Without SPEED: shows it.',
      'SPEED all-clocks': 'Sets the speed, also of TTLs.',
      'SPEED real-clocks': 'Sets the speed, while TTLs keep real time.',
    },
    examples: ['speed 0.1', 'speed 0', 'speed 1', 'speed 0 all-clocks', 'speed 0.1 real-clocks', 'speed'],
    change: 'speed',
    parse: reader => {
      if (reader.atEnd) return { kind: 'show-speed' };
      const speed = readSpeed(reader);
      const clocks = CLOCKS.find(word => reader.keyword(word));
      return clocks === undefined ? { kind: 'speed', speed } : { kind: 'speed', speed, clocks };
    },
    print: action => (action.kind === 'speed' ? words('speed', action.speed, action.clocks ?? '') : 'speed'),
    run: async (action, { control, speedLeases }) => {
      if (action.kind === 'show-speed') {
        const { speed = 1 } = control.status();
        return { text: speedText(speed), data: speed };
      }
      const { speed, clocks } = action;
      await control.perform({ kind: 'speed', speed, realClocks: clocks !== 'all-clocks' });
      speedLeases.speedWasSet(speed);
      return { text: speedText(speed) };
    },
    logs: { 'show-speed': null, speed: 'fault' },
  }),
  step: command<ClusterAction<'step'> | ClusterAction<'follow'>>({
    group: 'time',
    forms: {
      '': 'Continues until the next message arrives, and stops time again.',
      TYPE: 'Continues until a message of this type arrives.',
      term: 'Continues until a node changes its term.',
      event: 'Continues to the next event of the last key command, of the election, or of a repair.',
      drop: 'Drops the next message of the last key command, or of the election.',
    },
    examples: ['step', 'step RequestVoteReply', 'step term', 'step event', 'step drop'],
    change: { stays: null },
    parse: reader => {
      if (reader.atEnd) return { kind: 'step', until: { kind: 'message', message: null } };
      if (reader.keyword('event')) return { kind: 'follow', move: 'event' };
      if (reader.keyword('drop')) return { kind: 'follow', move: 'drop' };
      if (reader.keyword('term')) return { kind: 'step', until: { kind: 'term' } };
      return {
        kind: 'step',
        until: { kind: 'message', message: reader.choice(MESSAGE_TYPES, STEP_EXPECTATION) },
      };
    },
    print: action => {
      if (action.kind === 'follow') return words('step', action.move);
      return words('step', action.until.kind === 'term' ? 'term' : (action.until.message ?? ''));
    },
    run: async (action, context) => {
      await stopTogether(context);
      const end = await context.control.perform<'step' | 'follow'>(action);
      return { text: stepText(end), data: end };
    },
    logs: { step: 'fault', follow: 'fault' },
    takesMs: () => LONGEST_STEP_MS,
  }),
};

/** Restarts stopped time: `resume all` does this too. @returns a message, or null if time was not stopped */
export const letTimeGoOn = async ({ control, speedLeases }: ExecutionContext): Promise<string | null> => {
  if (control.status().speed !== 0) return null;
  await control.perform({ kind: 'speed', speed: null });
  const { speed = 1 } = control.status();
  if (speed === 1) speedLeases.endAll();
  return `time goes on, ${speedText(speed)}`;
};

/** If all running nodes are paused, stops the time and resumes the nodes. After that, each step can deliver one message. */
const stopTogether = async ({ control }: ExecutionContext): Promise<void> => {
  const nodes = control.status().nodes.filter(({ state }) => state === 'up' || state === 'paused');
  if (nodes.length === 0 || nodes.some(({ state }) => state === 'up')) return;
  await control.perform({ kind: 'speed', speed: 0 });
  await Promise.all(nodes.map(async ({ node }) => control.perform({ kind: 'resume', node })));
};

const speedText = (speed: number): string =>
  speed === 0 ? 'time stands still' : speed === 1 ? 'in real time' : `at ${speed} of real time`;

const stepText = (end: FollowEnd): string => {
  if (end.kind === 'event') return end.followed.step.text;
  if (end.kind === 'dropped') return end.text;
  if (end.kind === 'term') return `n${end.node} is in term ${end.term}`;
  const { from, to, kind, fields } = end.message;
  const term = typeof fields.term === 'number' && fields.term > 0 ? `, term ${fields.term}` : '';
  const verdict = VOTES.has(kind) ? (fields.reject === true ? ': no' : ': yes') : '';
  return `n${from} → n${to} ${kind}${verdict}${term}`;
};

const VOTES: ReadonlySet<string> = new Set(['RequestVoteReply', 'PreVoteReply']);
