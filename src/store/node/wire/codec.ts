/**
 * Binary encoding of the messages between nodes. The frame contains the kind of each message, for the router, so the message itself does
 * not.
 *
 * Every message starts with `from` u32, `to` u32, `term` u53. An entry's data is copied once, when it is encoded. Decoded entries are views
 * of the frame.
 *
 * @module
 */

import { MICROS_PER_MS, microsWithin } from '../../kv/numbers/microseconds.ts';
import type { Entry, EntryType } from '../../raft/types/entry.ts';
import { type RaftId, raftId } from '../../raft/types/ids.ts';
import type { ConfState, Snapshot } from '../../raft/types/snapshot.ts';
import { NodeError } from '../node-error.ts';
import { ByteReader } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import { MESSAGE_KINDS, type MessageKind } from './frame.ts';
import type { NodeMessage } from './messages.ts';

const ENTRY_TYPES = ['normal', 'conf-change', 'conf-change-v2'] as const satisfies readonly EntryType[];
export const ENTRY_HEAD_BYTES = 13;
const CONTEXT_LENGTH_MAX = 128;
const HASH_LENGTH_MAX = 64;

const KIND_NUMBERS = new Map<MessageKind, number>(MESSAGE_KINDS.map((kind, i) => [kind, i]));

export function kindNumber(kind: MessageKind): number {
  const number = KIND_NUMBERS.get(kind);
  if (number === undefined) throw new NodeError('malformed-message', `unknown kind ${kind}`);
  return number;
}

/** Appends the message to `out`. */
export function encodeMessage(out: ByteWriter, message: NodeMessage): void {
  out.u32(message.from);
  out.u32(message.to);
  out.u53(message.term);
  encodeFields(out, message);
}

function encodeFields(out: ByteWriter, message: NodeMessage): void {
  switch (message.type) {
    case 'AppendEntries':
      out.u53(message.prevLogIndex);
      out.u53(message.prevLogTerm);
      out.u53(message.commit);
      encodeEntries(out, message.entries);
      return;
    case 'AppendEntriesReply':
      out.u53(message.index);
      out.u8(message.reject ? 1 : 0);
      out.u53(message.hintIndex);
      out.u53(message.hintTerm);
      return;
    case 'RequestVote':
    case 'PreVote':
      out.u53(message.lastLogIndex);
      out.u53(message.lastLogTerm);
      out.u8(message.forced ? 1 : 0);
      return;
    case 'RequestVoteReply':
    case 'PreVoteReply':
      out.u8(message.reject ? 1 : 0);
      return;
    case 'Heartbeat':
      out.u53(message.commit);
      out.u53(message.readSequence);
      return;
    case 'HeartbeatReply':
      out.u53(message.readSequence);
      return;
    case 'InstallSnapshot':
      encodeSnapshot(out, message.snapshot);
      return;
    case 'SnapshotChunk':
      out.u53(message.transfer);
      encodeSnapshot(out, message.snapshot);
      out.u53(message.totalBytes);
      out.u32(message.checksum);
      out.u53(message.offset);
      out.bytes(message.bytes);
      return;
    case 'SnapshotChunkReply':
      out.u53(message.transfer);
      out.u53(message.offset);
      out.u8(message.refused ? 1 : 0);
      return;
    case 'TimeoutNow':
    case 'TransferLeader':
      return;
    case 'Propose':
      encodeEntries(out, message.entries);
      return;
    case 'ProposeRefused':
    case 'ProposeQuery':
      out.u53(message.epoch);
      out.u53(message.sequence);
      if (message.attempt !== undefined) out.u53(message.attempt);
      return;
    case 'ReadIndex':
      out.text(message.context);
      return;
    case 'ReadIndexReply':
      out.u53(message.index);
      out.text(message.context);
      if (message.timeMs === undefined) return;
      out.u53(Math.floor(message.timeMs));
      if (!Number.isInteger(message.timeMs)) out.u53(microsWithin(message.timeMs));
      return;
    case 'StateHash':
      out.u53(message.index);
      out.text(message.hash);
      if (message.isCopy === true) out.u8(1);
      return;
    case 'CommitHint':
      out.u53(message.index);
      out.u53(message.logTerm);
      return;
    case 'ClockQuery':
      out.u53(message.askedMs);
      out.u53(message.logTimeMs);
      out.u53(message.unixMs);
      return;
    case 'ClockReading':
      out.u53(message.askedMs);
      out.u53(message.unixMs);
      return;
    case 'Publish':
    case 'PublishReply':
      out.u53(message.epoch);
      out.u53(message.number);
      out.bytes(message.bytes);
      return;
  }
}

/** Encodes entries without their indexes: they follow the message's `prevLogIndex` without a gap. */
function encodeEntries(out: ByteWriter, entries: readonly Entry[]): void {
  out.u32(entries.length);
  for (const entry of entries) {
    out.u8(ENTRY_TYPES.indexOf(entry.type));
    out.u53(entry.term);
    out.bytes(entry.data);
  }
}

function encodeSnapshot(out: ByteWriter, snapshot: Snapshot): void {
  out.u53(snapshot.index);
  out.u53(snapshot.term);
  const { voters, outgoing, learners, learnersNext, autoLeave } = snapshot.confState;
  for (const ids of [voters, outgoing, learners, learnersNext]) {
    out.u32(ids.length);
    for (const id of ids) out.u32(id);
  }
  out.u8(autoLeave ? 1 : 0);
}

/** @throws NodeError `malformed-message` for any invalid bytes, and no other error */
export function decodeMessage(kind: number, bytes: Uint8Array): NodeMessage {
  const type = MESSAGE_KINDS[kind];
  if (type === undefined || type === 'Removed')
    throw new NodeError('malformed-message', `unknown kind ${kind}`);
  const input = new ByteReader(bytes);
  const from = raftId(input.u32());
  const to = raftId(input.u32());
  const term = input.u53();
  const message = decodeFields(type, { from, to, term }, input);
  input.end();
  return message;
}

interface Head {
  readonly from: RaftId;
  readonly to: RaftId;
  readonly term: number;
}

function decodeFields(type: Exclude<MessageKind, 'Removed'>, head: Head, input: ByteReader): NodeMessage {
  const { from, to, term } = head;
  switch (type) {
    case 'AppendEntries':
      return decodeAppendEntries(head, input);
    case 'AppendEntriesReply': {
      const index = input.u53();
      const reject = input.flag();
      return { type, from, to, term, index, reject, hintIndex: input.u53(), hintTerm: input.u53() };
    }
    case 'RequestVote':
    case 'PreVote': {
      const lastLogIndex = input.u53();
      return { type, from, to, term, lastLogIndex, lastLogTerm: input.u53(), forced: input.flag() };
    }
    case 'RequestVoteReply':
    case 'PreVoteReply':
      return { type, from, to, term, reject: input.flag() };
    case 'Heartbeat':
      return { type, from, to, term, commit: input.u53(), readSequence: input.u53() };
    case 'HeartbeatReply':
      return { type, from, to, term, readSequence: input.u53() };
    case 'InstallSnapshot':
      return { type, from, to, term, snapshot: decodeSnapshot(input) };
    case 'TimeoutNow':
    case 'TransferLeader':
      return { type, from, to, term };
    case 'Propose':
      return { type, from, to, term, entries: decodeEntries(input, null) };
    case 'ReadIndex':
      return { type, from, to, term, context: input.text(CONTEXT_LENGTH_MAX) };
    case 'ReadIndexReply': {
      const reply = { type, from, to, term, index: input.u53(), context: input.text(CONTEXT_LENGTH_MAX) };
      const timeMs = input.optionalU53();
      return timeMs === undefined
        ? reply
        : { timeMs: timeMs + (input.optionalU53() ?? 0) / MICROS_PER_MS, ...reply };
    }
    default:
      return decodeDriverFields(type, head, input);
  }
}

type CoreKind = Exclude<
  MessageKind,
  | 'SnapshotChunk'
  | 'SnapshotChunkReply'
  | 'ProposeRefused'
  | 'ProposeQuery'
  | 'StateHash'
  | 'CommitHint'
  | 'ClockQuery'
  | 'ClockReading'
  | 'Publish'
  | 'PublishReply'
>;

function decodeDriverFields(
  type: Exclude<MessageKind, CoreKind>,
  head: Head,
  input: ByteReader,
): NodeMessage {
  const { from, to, term } = head;
  switch (type) {
    case 'SnapshotChunk': {
      const transfer = input.u53();
      const snapshot = decodeSnapshot(input);
      const totalBytes = input.u53();
      const checksum = input.u32();
      const offset = input.u53();
      const bytes = input.bytes();
      if (offset + bytes.length > totalBytes) {
        throw new NodeError('malformed-message', 'chunk beyond the end of its snapshot');
      }
      return { type, from, to, term, transfer, snapshot, totalBytes, checksum, offset, bytes };
    }
    case 'SnapshotChunkReply': {
      const transfer = input.u53();
      return { type, from, to, term, transfer, offset: input.u53(), refused: input.flag() };
    }
    case 'ProposeRefused': {
      const refusal = { type, from, to, term, epoch: input.u53(), sequence: input.u53() };
      const attempt = input.optionalU53();
      return attempt === undefined ? refusal : { attempt, ...refusal };
    }
    case 'ProposeQuery':
      return { type, from, to, term, epoch: input.u53(), sequence: input.u53(), attempt: input.u53() };
    case 'StateHash':
      return {
        type,
        from,
        to,
        term,
        index: input.u53(),
        hash: input.text(HASH_LENGTH_MAX),
        ...(input.optionalFlag() && { isCopy: true }),
      };
    case 'CommitHint':
      return { type, from, to, term, index: input.u53(), logTerm: input.u53() };
    case 'ClockQuery': {
      const askedMs = input.u53();
      const logTimeMs = input.u53();
      return { type, from, to, term, askedMs, logTimeMs, unixMs: input.u53() };
    }
    case 'ClockReading':
      return { type, from, to, term, askedMs: input.u53(), unixMs: input.u53() };
    case 'Publish':
    case 'PublishReply': {
      const epoch = input.u53();
      return { type, from, to, term, epoch, number: input.u53(), bytes: input.bytes() };
    }
  }
}

function decodeAppendEntries({ from, to, term }: Head, input: ByteReader): NodeMessage {
  const prevLogIndex = input.u53();
  const prevLogTerm = input.u53();
  const commit = input.u53();
  const entries = decodeEntries(input, prevLogIndex);
  return { type: 'AppendEntries', from, to, term, prevLogIndex, prevLogTerm, commit, entries };
}

/** `prevLogIndex` is null for the entries of a proposal, which have no index yet. */
function decodeEntries(input: ByteReader, prevLogIndex: number | null): readonly Entry[] {
  const count = input.count(ENTRY_HEAD_BYTES);
  const entries: Entry[] = [];
  for (let i = 0; i < count; i++) {
    const type = ENTRY_TYPES[input.u8()];
    if (type === undefined) throw new NodeError('malformed-message', 'unknown entry type');
    const term = input.u53();
    const index = prevLogIndex === null ? 0 : prevLogIndex + 1 + i;
    entries.push({ index, term, type, data: input.bytes() });
  }
  return entries;
}

function decodeSnapshot(input: ByteReader): Snapshot {
  const index = input.u53();
  const term = input.u53();
  const voters = decodeIds(input);
  const outgoing = decodeIds(input);
  const learners = decodeIds(input);
  const learnersNext = decodeIds(input);
  const confState: ConfState = { voters, outgoing, learners, learnersNext, autoLeave: input.flag() };
  return { index, term, confState };
}

function decodeIds(input: ByteReader): readonly RaftId[] {
  const count = input.count(4);
  const ids: RaftId[] = [];
  for (let i = 0; i < count; i++) ids.push(raftId(input.u32()));
  return ids;
}
