/**
 * Carries the reports between this host and one other, for the life of their link. Reports share their connection with heartbeats, so they
 * must never fill a slow link:
 *
 * - Only one report is unacknowledged. Later reports wait, and join to form one.
 * - A report differs little from the earlier ones. So these are the dictionary of its compression.
 *
 * @module
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { noteGarbage } from '../../base/system/idle-collector.ts';
import type { ReportNotice } from './host-notices.ts';
import { isLastReport, joinHostReports } from './host-report.ts';
import { LinkError } from './link-error.ts';
import { MAX_PAYLOAD_BYTES, objectIn } from './wire.ts';

/** Deflate can refer this far back. */
const DICTIONARY_BYTES = 32 * 1024;
/** Each call of zlib leaves a native object with its output buffer and a copy of the dictionary. */
const GARBAGE_BYTES = constants.Z_DEFAULT_CHUNK + DICTIONARY_BYTES;
/** zlib takes no empty dictionary. */
const FIRST_DICTIONARY = Buffer.from('{}');

const extended = (dictionary: Buffer, text: Buffer): Buffer =>
  Buffer.concat([dictionary, text]).subarray(-DICTIONARY_BYTES);

export class ReportChannel {
  readonly #send: (type: 'report' | 'report-received', payload: Buffer) => boolean;
  #sentTexts: Buffer = FIRST_DICTIONARY;
  #receivedTexts: Buffer = FIRST_DICTIONARY;
  #unacknowledged = 0;
  /** Acknowledgements that a full link has refused. The other host sends no report until it has them. */
  #owedAcknowledgements = 0;
  #waiting: ReportNotice | null = null;

  /** @param send returns false if the frame is lost */
  constructor(send: (type: 'report' | 'report-received', payload: Buffer) => boolean) {
    this.#send = send;
  }

  offer(notice: ReportNotice): void {
    this.#sendAcknowledgements();
    const earlier = this.#waiting?.report;
    this.#waiting =
      earlier === undefined ? notice : { ...notice, report: joinHostReports(earlier, notice.report) };
    if (this.#unacknowledged === 0 || isLastReport(notice.report)) this.flush();
  }

  /** Sends the waiting report now, so that it cannot arrive after newer figures. */
  flush(): void {
    if (this.#waiting === null) return;
    const text = Buffer.from(JSON.stringify(this.#waiting));
    noteGarbage(GARBAGE_BYTES);
    if (!this.#send('report', deflateRawSync(text, { dictionary: this.#sentTexts }))) return;
    this.#waiting = null;
    this.#sentTexts = extended(this.#sentTexts, text);
    this.#unacknowledged++;
  }

  acknowledged(): void {
    this.#unacknowledged = Math.max(0, this.#unacknowledged - 1);
    if (this.#unacknowledged === 0) this.flush();
  }

  /** Acknowledges a report of the other host, and returns its notice. @throws LinkError `garbage` */
  receive(payload: Buffer): Readonly<Record<string, unknown>> {
    const text = this.#unpack(payload);
    this.#receivedTexts = extended(this.#receivedTexts, text);
    this.#owedAcknowledgements++;
    this.#sendAcknowledgements();
    return objectIn(text);
  }

  #sendAcknowledgements(): void {
    while (this.#owedAcknowledgements > 0 && this.#send('report-received', Buffer.alloc(0)))
      this.#owedAcknowledgements--;
  }

  #unpack(payload: Buffer): Buffer {
    noteGarbage(GARBAGE_BYTES);
    try {
      return inflateRawSync(payload, { dictionary: this.#receivedTexts, maxOutputLength: MAX_PAYLOAD_BYTES });
    } catch {
      throw new LinkError('garbage', 'a report cannot be unpacked');
    }
  }
}
