/**
 * The output of a subscriber that waits behind unconfirmed changes of its subscriptions.
 *
 * Each change begins a *section*, which holds its confirmations and all later replies. Sections are numbered from 1, and released in order. A
 * message joins the earliest section that keeps the order of the messages, so it passes the confirmations of other channels.
 *
 * @module
 */
import type { Span } from '../channels/subscriptions.ts';
import type { Lateness } from '../faults/line.ts';
import type { Protocol } from '../resp/writer.ts';

interface Piece {
  text: string;
  readonly lateness: Lateness | null;
}

interface Section {
  /** The protocol of the connection just before this section. */
  readonly protocol: Protocol;
  readonly pieces: Piece[];
}

export class WithheldOutput {
  /** Number of the newest section. */
  newest = 0;
  /** Number of the last released section. */
  released = 0;
  bytes = 0;
  readonly #sections = new Map<number, Section>();
  #releasedPieces: Piece[] = [];
  #sectionOfLastMessage = 0;

  get isWaiting(): boolean {
    return this.released < this.newest;
  }

  /** Returns the number of the new section. */
  begin(protocol: Protocol): number {
    this.#sections.set(++this.newest, { protocol, pieces: [] });
    return this.newest;
  }

  /** Returns the section for the next message of a subscription, or null if the message would follow the end of that subscription. */
  placeMessage({ first, end }: Span): number | null {
    const section = Math.max(first, this.released, this.#sectionOfLastMessage);
    if (section >= end) return null;
    this.#sectionOfLastMessage = section;
    return section;
  }

  /** Returns undefined for the newest section, which has no end yet. */
  protocolAtEndOf(section: number): Protocol | undefined {
    return this.#sections.get(section + 1)?.protocol;
  }

  add(piece: Piece, section = this.newest): void {
    if (piece.text === '') return;
    this.bytes += piece.text.length;
    append(this.#sections.get(section)?.pieces ?? this.#releasedPieces, piece);
  }

  /** Releases this section and all earlier ones. */
  release(section: number): void {
    while (this.released < section) {
      this.released++;
      for (const piece of this.#sections.get(this.released)?.pieces ?? [])
        append(this.#releasedPieces, piece);
      this.#sections.delete(this.released);
    }
  }

  takeReleased(): readonly Piece[] {
    const pieces = this.#releasedPieces;
    this.#releasedPieces = [];
    for (const { text } of pieces) this.bytes -= text.length;
    return pieces;
  }
}

/** Joins neighbouring texts, so that many confirmations need one system call. */
function append(pieces: Piece[], piece: Piece): void {
  const last = pieces.at(-1);
  if (last?.lateness === piece.lateness) last.text += piece.text;
  else pieces.push(piece);
}
