/**
 * Creates a page of a trace.
 *
 * @module
 */

import { basename } from 'node:path';
import { withProofTimes } from '../../harness/history/proof-text.ts';
import type { Verdict } from '../page/recording/page-recording.ts';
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
  const { recording, leftOut, timeOf } = recorder.recording();
  const { length, about } = aboutText(nodes, endMs, source);
  const missing = [...notes, ...leftOut];
  return {
    html: replayPage(recording, {
      title,
      about,
      introduction,
      verdict: verdict && onPageClock(verdict, timeOf),
      lines,
      leftOut: missing,
    }),
    hasVerdict: verdict !== null,
    length,
    leftOut: missing,
  };
}

/** A proof counts from the start of its script. The page counts from the start of the nodes, and cuts quiet periods out. */
function onPageClock(verdict: Verdict, timeOf: (atMs: number) => number): Verdict {
  const { text, proofZeroMs } = verdict;
  if (proofZeroMs === undefined) return verdict;
  return {
    ...verdict,
    text: withProofTimes(text, ms => `${(timeOf(proofZeroMs + ms) / 1_000).toFixed(4)} s`),
  };
}

/** Returns the default title of a page. */
export const titleOf = (file: string): string =>
  basename(file).replace(/(\.(jsonl?|gz|chaos))+$/, '') || basename(file);
