/**
 * Creates a page of the past on the screen: a recording or a live cluster.
 *
 * @module
 */
import { basename } from 'node:path';
import { nameOfFile } from '../../../src/base/text/read-text.ts';
import { pageOfTrace, titleOf } from '../../../src/explain/trace-page/trace-page.ts';
import type { ClusterView } from '../../state/picture.ts';
import type { State } from '../../state/state.ts';
import { pageOfSession } from './session-page.ts';

export interface ShownPast {
  /** Path of the trace; null: the cluster is live. */
  readonly trace: string | null;
  readonly moments: readonly ClusterView[];
  readonly state: State;
}

/** @throws TraceError, TextError, or Error if there is no past yet */
export async function pageOfPast({ trace, moments, state }: ShownPast): Promise<string> {
  if (trace === null) return pageOfSession(moments, state);
  const name = basename(nameOfFile(trace));
  return (await pageOfTrace(trace, titleOf(name), name)).html;
}
