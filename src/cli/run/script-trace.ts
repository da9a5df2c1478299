/**
 * Adds the comments and the results of a script to the trace of its run.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.ts';
import { commentsOf } from '../../cluster/chaos/script/comments.ts';
import type { ScriptContext, ScriptReport } from '../../cluster/chaos/script/run-script.ts';
import { isLesson, type Script } from '../../cluster/chaos/script/script.ts';
import { TraceFile } from '../../cluster/common/trace-file.ts';
import type { Violation } from '../../harness/check.ts';
import { withFirstNumbers } from '../../harness/history/proof-text.ts';

/** Node number of lines that do not belong to a single node. */
const CLUSTER = -1;

export class ScriptTrace {
  readonly #file: TraceFile;
  readonly #isLesson: boolean;
  #startedNs = 0n;
  #conclusion = '';
  readonly listeners: Pick<ScriptContext, 'onCaption' | 'onCaptionEnd' | 'onConclusion'> = {
    onCaption: text => this.#caption(text),
    onCaptionEnd: () => {
      this.#file.add(CLUSTER, { ev: 'caption', text: '' });
      this.#file.flush();
    },
    onConclusion: text => {
      this.#conclusion = text;
    },
  };

  constructor(path: string, script: Script) {
    this.#isLesson = isLesson(script.statements);
    this.#file = new TraceFile(path);
    const { head } = commentsOf(script.source);
    this.#caption(head, { isIntroduction: true });
  }

  /** Call this at the moment from which the steps and the proof count. */
  begin(): void {
    this.#startedNs = process.hrtime.bigint();
  }

  end({ ok, expectations, failure }: ScriptReport): void {
    if (ok) this.#caption(this.#conclusion);
    const held = `${plainCount(expectations, 'expectation')} held`;
    const text = failure === null ? held : `line ${failure.line}: ${failure.command}: ${failure.result.text}`;
    const proof =
      failure?.result.kind === 'failed' ? (failure.result.proof as Violation | undefined) : undefined;
    const proven = proof && {
      text: withFirstNumbers(text, proof),
      proofClockMs: Number(process.hrtime.bigint() - this.#startedNs) / 1e6,
    };
    this.#file.add(CLUSTER, { ev: 'verdict', ok, text, ...proven });
    this.#file.close();
  }

  #caption(text: string, marks: { readonly isIntroduction?: true } = {}): void {
    if (text === '') return;
    this.#file.add(CLUSTER, { ev: 'caption', text, ...marks, ...(this.#isLesson && { isLesson: true }) });
    this.#file.flush();
  }
}
