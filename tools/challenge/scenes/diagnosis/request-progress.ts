/**
 * Tells how far a request got that has no reply: received, sent, accepted and committed.
 *
 * @module
 */
import { flatFieldsOf } from '../../traffic/fields.ts';
import { answerOf, bodyOf, carries, type PeerMessage } from '../../traffic/traffic.ts';
import { listed, without } from '../node-names.ts';
import type { SceneCall } from '../scene-clients.ts';
import { type Reading, writtenValue } from './reading.ts';

const receiversIn = (messages: readonly PeerMessage[]): readonly string[] =>
  [...new Set(messages.map(({ to }) => to))].toSorted();

export function requestProgress(call: SceneCall, reading: Reading): readonly string[] {
  const { request, record, called } = call;
  const { node } = record;
  const later = reading.recording.messages.filter(({ order }) => order > called.order);
  const value = writtenValue(call);
  const carriers = later.filter(
    message => message.from === node && value !== null && carries(message, value),
  );
  const title = `How far the ${request.type} of key ${request.key} got:`;
  const received = `  received: by ${node}.`;
  const unanswered = '  answered: by no node.';
  // Only a written value can be followed through the messages.
  if (value === null) return [title, received, unanswered];
  if (carriers.length === 0) {
    const count = later.filter(({ from }) => from === node).length;
    return [
      title,
      received,
      `  sent: not seen. None of the ${count} later messages of ${node} shows it.`,
      unanswered,
    ];
  }
  return [
    title,
    received,
    `  sent: to ${listed(receiversIn(carriers))}.`,
    `  accepted: ${acceptedText(carriers, later)}.`,
    `  committed: ${committedText(call, reading)}.`,
    unanswered,
  ];
}

/** The next message in the opposite direction counts as the reply. */
function acceptedText(carriers: readonly PeerMessage[], later: readonly PeerMessage[]): string {
  const answeredWith = (answer: boolean): readonly string[] =>
    receiversIn(carriers).filter(follower => {
      const own = carriers.filter(({ to }) => to === follower);
      return [own[0], own.at(-1)].some(carrier => {
        const reply = later.find(
          ({ from, to, order }) => from === follower && to === carrier?.from && order > carrier.order,
        );
        return reply !== undefined && answerOf(reply) === answer;
      });
    });
  const accepting = answeredWith(true);
  const refusing = without(answeredWith(false), ...accepting);
  const accepted = accepting.length === 0 ? 'not seen' : `by ${listed(accepting)}`;
  return refusing.length === 0 ? accepted : `${accepted}. ${listed(refusing)} refused it`;
}

function commitIndexIn(message: PeerMessage | undefined): number | null {
  for (const [name, value] of flatFieldsOf(message ? bodyOf(message) : null))
    if (name.includes('commit') && typeof value === 'number') return value;
  return null;
}

function committedText(call: SceneCall, reading: Reading): string {
  const { node } = call.record;
  const sent = reading.recording.messages.filter(({ from }) => from === node);
  const before = commitIndexIn(sent.findLast(({ order }) => order < call.called.order));
  const last = commitIndexIn(sent.at(-1));
  const { index } = reading.written(call);
  if (last === null) return 'not known, because the messages show no commit index';
  const told = `the commit index that ${node} sends`;
  if (index !== null) return `${last >= index ? 'yes' : 'no'}. Its index is ${index}, and ${told} is ${last}`;
  if (before === last) return `no, ${told} has stayed at ${last}`;
  return `perhaps, ${told} has risen${before === null ? '' : ` from ${before}`} to ${last}`;
}
