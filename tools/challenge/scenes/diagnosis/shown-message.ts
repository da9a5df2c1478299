/**
 * A decisive message as one line, with the fields that the program itself sent.
 *
 * @module
 */

import { printableLine } from '../../../../src/base/text/printable.ts';
import { shorten } from '../../../../src/base/text/shorten.ts';
import type { Json } from '../../protocol/message.ts';
import { isFields } from '../../traffic/fields.ts';
import type { Moment, PeerMessage } from '../../traffic/traffic.ts';
import type { SceneCall } from '../scene-clients.ts';
import { writeText } from '../wording.ts';
import { writtenValue } from './reading.ts';

/** The moment is that of its last arrival, or of its sending if it never arrived. */
export interface ShownMessage extends Moment {
  readonly from: string;
  readonly to: string;
  /** Type and fields, shortened to one line. */
  readonly text: string;
  /** What is special about its delivery, or null. */
  readonly remark: string | null;
}

const MAX = { items: 2, letters: 48, line: 260 } as const;
/** The network of a scene delivers at once, unless it holds a message back. */
const HELD_MS = 20;
const ENVELOPE = ['msg_id', 'in_reply_to'];

const cut = (text: string, letters: number): string => shorten(text, letters);

function shortText(value: Json | undefined): string {
  if (typeof value === 'string') return JSON.stringify(cut(value, MAX.letters));
  if (isFields(value)) return `{${fieldsText(value)}}`;
  if (!Array.isArray(value)) return JSON.stringify(value ?? null);
  const more = value.length > MAX.items ? [`${value.length - MAX.items} more`] : [];
  return `[${[...(value as readonly Json[]).slice(0, MAX.items).map(shortText), ...more].join(', ')}]`;
}

/** Numbers and flags come first, so that a long payload does not push them out of the line. */
function fieldsText(fields: { readonly [field: string]: Json | undefined }): string {
  const isLong = ([, value]: readonly [string, Json | undefined]): number =>
    Number(typeof value === 'object');
  return Object.entries(fields)
    .filter(([name]) => !ENVELOPE.includes(name))
    .sort((one, other) => isLong(one) - isLong(other))
    .map(([name, value]) => `${name}=${shortText(value)}`)
    .join(' ');
}

function bodyText(body: Json): string {
  const { type, ...fields } = isFields(body) ? body : { type: undefined, body };
  return printableLine(
    cut(`${typeof type === 'string' ? type : shortText(type)} ${fieldsText(fields)}`.trim(), MAX.line),
  );
}

/** The text that the adapter passes to `Start`. See `course/go/0node/command.go`. */
const ADAPTER_COMMAND = /^#n\d+\.\d+\.(\d+)@\d+ /;

/** In the message of a lab, each command appears as the story and the course's tests name it. */
function withCommands({ line }: PeerMessage, calls: readonly SceneCall[]): Json {
  const commands = new Map<unknown, string | undefined>(
    calls.map(call => [writtenValue(call) ?? call, call.command]),
  );
  const named = (_: string, value: Json): Json => {
    const command = typeof value === 'string' ? ADAPTER_COMMAND.exec(value)?.[1] : commands.get(value);
    if (command === undefined) return value;
    return String(Number(command)) === command ? Number(command) : command;
  };
  return (JSON.parse(line, named) as { readonly body: Json }).body;
}

/** @param before order of the forbidden step; later deliveries do not count */
export function shownMessage(
  item: PeerMessage | SceneCall,
  before: number,
  calls: readonly SceneCall[],
): ShownMessage | null {
  if ('request' in item) {
    if (item.reply === null) return null;
    const { order, atMs, from, body } = item.reply;
    if (item.command !== undefined)
      return { order, atMs, from, to: 'applyCh', text: writeText(item), remark: null };
    return {
      order,
      atMs,
      from,
      to: 'client',
      text: bodyText(body),
      remark: `${item.request.type} of ${writeText(item)}`,
    };
  }
  const deliveries = item.deliveries.filter(({ order }, at) => at === 0 || order <= before);
  const { order, atMs } = deliveries.at(-1) ?? item;
  const sent = `sent at ${item.atMs.toFixed(0)} ms`;
  const remarks = [
    deliveries.length === 0 && 'not delivered',
    deliveries.length > 1 && `${sent}, delivered ${deliveries.length} times`,
    atMs - item.atMs > HELD_MS && `${sent}, delayed`,
  ];
  // The adapter for MIT's labs adds the line of the code to the envelope.
  const { sender } = JSON.parse(item.line) as { readonly sender?: unknown };
  const code = typeof sender === 'string' && /\.go:\d+$/.test(sender) && printableLine(`from ${sender}`);
  const remark = [remarks.find(text => text !== false), code].filter(Boolean).join('; ') || null;
  return { order, atMs, from: item.from, to: item.to, text: bodyText(withCommands(item, calls)), remark };
}
