/**
 * Exactly-once sessions (Raft dissertation 6.3): a client numbers its commands, and the store keeps the result of each. A retry with the same number
 * gets the first result instead of running the command again.
 *
 * Memory is bounded. If a result was already dropped, a retry gets an error that says so; the command never runs twice. A session without traffic for
 * `SESSION_IDLE_MS` of log time is dropped. The least recently used session is dropped when there are more than `MAX_SESSIONS` or their results take
 * more than `MAX_RESULT_BYTES`.
 *
 * A node opens a *held* session for the pops of its blocked clients. Their results are elements that exist nowhere else, so no limit on bytes
 * drops them. The node releases them when it has seen them, and they count as data until then.
 *
 * @module
 */
import { isArrayReply, type Reply, replyOverhead, replySize } from './replies/reply.ts';
import { hashText, mix, mixNumber } from './values/content-hash.ts';

/**
 * Hash of a reply. The results of sessions are part of the replicated state and of its hash.
 *
 * Equal replies have equal hashes.
 */
function hashReply(reply: Reply): number {
  if (typeof reply === 'string') return mix(5, hashText(reply));
  if (typeof reply === 'number') return mixNumber(6, reply);
  if (typeof reply === 'bigint') return mix(7, hashText(String(reply)));
  if (reply === null) return 8;
  if (isArrayReply(reply)) return hashItems(9, reply);
  switch (reply.kind) {
    case 'map':
      return hashItems(10, reply.items);
    case 'set':
      return hashItems(11, reply.items);
    case 'pairs':
      return hashItems(19, reply.items);
    case 'named':
      return hashItems(20, reply.items);
    case 'simple':
      return mix(12, hashText(reply.text));
    case 'error':
      return mix(13, hashText(reply.text));
    case 'verbatim':
      return mix(14, hashText(reply.text, hashText(reply.format)));
    case 'double':
      return mix(15, hashText(String(reply.value)));
    case 'decimal':
      return mix(21, hashText(reply.text));
    case 'boolean':
      return reply.value ? 16 : 17;
    case 'null-array':
      return 18;
  }
}

function hashItems(seed: number, items: readonly Reply[]): number {
  let hash = seed;
  for (const item of items) hash = mix(hash, hashReply(item));
  return hash;
}

export const SESSION_IDLE_MS = 3_600_000;
export const MAX_SESSIONS = 16_384;
/** Number of results kept per session, and so the maximum number of outstanding commands of a session. */
export const MAX_RESULTS_PER_SESSION = 128;
export const MAX_RESULT_BYTES_PER_SESSION = 1024 * 1024;
const MAX_RESULT_BYTES = 64 * 1024 * 1024;
/** Measured memory in bytes of a session and of a result, beyond the size of the replies. */
const SESSION_OVERHEAD = 170;
const RESULT_OVERHEAD = 90;
/** The ids of held sessions begin here. */
const FIRST_HELD_ID = 2 ** 48;

const isHeld = ({ id }: Session): boolean => id >= FIRST_HELD_ID;

export interface SessionResult {
  readonly sequence: number;
  readonly reply: Reply;
  readonly bytes: number;
  /** Memory beyond `bytes`. */
  readonly extraBytes: number;
  readonly hash: number;
}

export interface Session {
  readonly id: number;
  /** Log time in ms of the session's last command. */
  usedAtMs: number;
  /** Ordinal of the last use among all uses of all sessions. The session with the lowest ordinal is dropped first. */
  usedOrdinal: number;
  /** Results up to this sequence number have been dropped. */
  floor: number;
  /** Kept results in ascending order of their sequence numbers. */
  results: SessionResult[];
  /** Sum of the hashes of `results`, modulo 2^32. */
  resultsHash: number;
  /** Sums of the same fields of `results`. */
  bytes: number;
  extraBytes: number;
  /** Id of the last snapshot that contains this session's state or began before the session was opened. */
  capturedBy: number;
}

/** A snapshot in progress. It receives each session before the session changes. */
export interface SessionCapture {
  readonly id: number;
  captureSession(session: Session): void;
}

export class Sessions {
  /** Sessions by id, least recently used first. */
  readonly #byId = new Map<number, Session>();
  #nextId = 1;
  #useCount = 0;
  #bytes = 0;
  #extraBytes = 0;
  /** The part of `#bytes` in held sessions. */
  #heldBytes = 0;
  #hash = 0;
  #capture: SessionCapture | null = null;
  /** The sessions that were dropped since `save`. */
  #dropped: Session[] | null = null;

  get size(): number {
    return this.#byId.size;
  }

  get nextId(): number {
    return this.#nextId;
  }

  get useCount(): number {
    return this.#useCount;
  }

  get byteSize(): number {
    return this.#bytes;
  }

  /** The memory that `byteSize` leaves out. */
  get extraBytes(): number {
    return this.#extraBytes;
  }

  get hash(): number {
    return mixNumber(mixNumber(this.#hash, this.#nextId), this.#useCount);
  }

  /** Opens a session and returns its id. */
  open(nowMs: number, holdsResults = false): number {
    if (this.#byId.size >= MAX_SESSIONS) this.#dropLeastRecent();
    const id = this.#nextId++ + (holdsResults ? FIRST_HELD_ID : 0);
    const session = {
      id,
      usedAtMs: nowMs,
      usedOrdinal: ++this.#useCount,
      floor: 0,
      results: [],
      resultsHash: 0,
      bytes: 0,
      extraBytes: 0,
      capturedBy: this.#capture?.id ?? 0,
    };
    this.#byId.set(id, session);
    this.#account(session, 1);
    return id;
  }

  close(id: number): boolean {
    const session = this.#byId.get(id);
    if (session === undefined) return false;
    this.#drop(session);
    return true;
  }

  /** Returns a session and marks it as used. */
  use(id: number, nowMs: number): Session | undefined {
    const session = this.#byId.get(id);
    if (session === undefined) return undefined;
    this.#beforeChange(session);
    session.usedAtMs = nowMs;
    session.usedOrdinal = ++this.#useCount;
    this.#byId.delete(id);
    this.#byId.set(id, session);
    this.#account(session, 1);
    return session;
  }

  /** Returns the kept result, `'forgotten'` if it was dropped, or undefined if the sequence number is new. */
  resultOf(session: Session, sequence: number): SessionResult | 'forgotten' | undefined {
    if (sequence <= session.floor) return 'forgotten';
    for (let at = session.results.length - 1; at >= 0; at--) {
      const result = session.results[at];
      if (result === undefined || result.sequence < sequence) return undefined;
      if (result.sequence === sequence) return result;
    }
    return undefined;
  }

  /** Stores the result of a new sequence number, which must be above the session's floor. */
  keep(session: Session, sequence: number, reply: Reply): void {
    // The command may have closed its own session.
    if (this.#byId.get(session.id) !== session) return;
    this.#beforeChange(session);
    const result = sessionResult(sequence, reply);
    insert(session.results, result);
    session.resultsHash = (session.resultsHash + result.hash) | 0;
    session.bytes += result.bytes;
    session.extraBytes += result.extraBytes;
    while (
      session.results.length > MAX_RESULTS_PER_SESSION ||
      (!isHeld(session) && session.bytes > MAX_RESULT_BYTES_PER_SESSION && session.results.length > 1)
    ) {
      forgetOldest(session);
    }
    this.#account(session, 1);
    while (this.#bytes - this.#heldBytes > MAX_RESULT_BYTES && this.#byId.size > 1) this.#dropLeastRecent();
  }

  /** Drops the results of a session up to `sequence`. */
  release(id: number, sequence: number): void {
    const session = this.#byId.get(id);
    if (session === undefined) return;
    this.#beforeChange(session);
    while ((session.results[0]?.sequence ?? Number.POSITIVE_INFINITY) <= sequence) forgetOldest(session);
    this.#account(session, 1);
  }

  /** Drops sessions that were idle for too long, at most `limit`. */
  expire(nowMs: number, limit: number): void {
    let dropped = 0;
    for (const session of this.#byId.values()) {
      if (dropped >= limit || nowMs - session.usedAtMs < SESSION_IDLE_MS) return;
      this.#drop(session);
      dropped++;
    }
  }

  /** Log time in ms at which the next session expires, or null. */
  get nextDeadlineMs(): number | null {
    for (const session of this.#byId.values()) return session.usedAtMs + SESSION_IDLE_MS;
    return null;
  }

  values(): IterableIterator<Session> {
    return this.#byId.values();
  }

  setCapture(capture: SessionCapture | null): void {
    this.#capture = capture;
  }

  /** Saves which sessions exist. A transaction can open and close sessions, but not change them. */
  save(): () => void {
    const [nextId, useCount] = [this.#nextId, this.#useCount];
    const dropped: Session[] = [];
    this.#dropped = dropped;
    return () => {
      const sessions = [...this.values(), ...dropped].filter(({ usedOrdinal }) => usedOrdinal <= useCount);
      this.load(sessions, nextId, useCount);
    };
  }

  endSave(): void {
    this.#dropped = null;
  }

  /** Replaces all sessions with those of a snapshot, which may come in any order. */
  load(sessions: readonly Session[], nextId: number, useCount: number): void {
    this.#byId.clear();
    this.#bytes = 0;
    this.#extraBytes = 0;
    this.#heldBytes = 0;
    this.#hash = 0;
    for (const session of sessions.toSorted((a, b) => a.usedOrdinal - b.usedOrdinal)) {
      this.#byId.set(session.id, session);
      this.#account(session, 1);
    }
    this.#nextId = nextId;
    this.#useCount = useCount;
  }

  /** Drops a held session only if there is no other. */
  #dropLeastRecent(): void {
    let oldest: Session | undefined;
    for (const session of this.#byId.values()) {
      if (oldest === undefined || !isHeld(session)) oldest = session;
      if (!isHeld(session)) break;
    }
    if (oldest !== undefined) this.#drop(oldest);
  }

  #drop(session: Session): void {
    this.#beforeChange(session);
    this.#byId.delete(session.id);
    this.#dropped?.push(session);
  }

  #beforeChange(session: Session): void {
    const capture = this.#capture;
    if (capture !== null && session.capturedBy !== capture.id) {
      capture.captureSession(session);
      session.capturedBy = capture.id;
    }
    this.#account(session, -1);
  }

  #account(session: Session, sign: 1 | -1): void {
    this.#bytes += sign * session.bytes;
    this.#extraBytes += sign * (SESSION_OVERHEAD + session.extraBytes);
    if (isHeld(session)) this.#heldBytes += sign * session.bytes;
    this.#hash = (this.#hash + sign * hashSession(session)) | 0;
  }
}

export function sessionResult(sequence: number, reply: Reply): SessionResult {
  const hash = mixNumber(hashReply(reply), sequence);
  return {
    sequence,
    reply,
    bytes: replySize(reply),
    extraBytes: RESULT_OVERHEAD + replyOverhead(reply),
    hash,
  };
}

export function hashOfResults(results: readonly SessionResult[]): number {
  let sum = 0;
  for (const { hash } of results) sum = (sum + hash) | 0;
  return sum;
}

function insert(results: SessionResult[], result: SessionResult): void {
  let at = results.length;
  while (at > 0 && (results[at - 1]?.sequence ?? 0) > result.sequence) at--;
  results.splice(at, 0, result);
}

function forgetOldest(session: Session): void {
  const oldest = session.results.shift();
  if (oldest === undefined) return;
  session.resultsHash = (session.resultsHash - oldest.hash) | 0;
  session.floor = oldest.sequence;
  session.bytes -= oldest.bytes;
  session.extraBytes -= oldest.extraBytes;
}

function hashSession(session: Session): number {
  const used = mixNumber(mixNumber(mixNumber(4, session.id), session.usedAtMs), session.usedOrdinal);
  return mix(mixNumber(used, session.floor), session.resultsHash);
}
