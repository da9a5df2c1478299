/**
 * Creates a page of a trace.
 *
 * @module
 */
import { basename } from 'node:path';
import { replayPage } from '../page/replay-page.ts';
import { recordTrace } from '../replay/trace-recording.ts';
import { aboutText } from './about.ts';

export interface TracePage {
  readonly html: string;
  readonly hasVerdict: boolean;
  /** Duration and number of nodes, as text. */
  readonly length: string;
  /** Descriptions of omitted content, in full sentences. */
  readonly leftOut: readonly string[];
}

/**
 * @param source - description of the recorded data
 * @throws TraceError, or TextError if the file cannot be read
 */
export async function pageOfTrace(trace: string, title: string, source: string): Promise<TracePage> {
  const { recorder, nodes, endMs, notes, verdict, introduction, lines } = await recordTrace(trace);
  const { recording, leftOut } = recorder.recording();
  const { length, about } = aboutText(nodes, endMs, source);
  const missing = [...notes, ...leftOut];
  return {
    html: replayPage(recording, { title, about, introduction, verdict, lines, leftOut: missing }),
    hasVerdict: verdict !== null,
    length,
    leftOut: missing,
  };
}

/** Returns the default title of a page. */
export const titleOf = (file: string): string =>
  basename(file).replace(/(\.(jsonl?|gz|chaos))+$/, '') || basename(file);
