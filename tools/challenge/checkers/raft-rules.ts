/**
 * Checks the rules of Raft with the states that nodes report. Broken rules are reported at once, before a client notices any effect.
 *
 * Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), figures 2 and 3.
 *
 * @module
 */
import type { ReportedState } from '../state/reported-state.ts';

/** Last known state of a node, across restarts of its process. */
interface Memory {
  readonly term: number;
  readonly vote: string | null;
  /** Highest entry that the node has reported as committed and as part of its log. */
  readonly commit: number;
}

const NOTHING: Memory = { term: 0, vote: null, commit: 0 };

export class RaftRules {
  readonly #leaders = new Map<number, string>();
  readonly #memories = new Map<string, Memory>();

  /** @returns descriptions of the rules that this state breaks */
  observe(node: string, { role, term, vote, terms, commit }: ReportedState): readonly string[] {
    const before = this.#memories.get(node) ?? NOTHING;
    const broken: string[] = [];
    if (term < before.term) {
      broken.push(`${node} went back from term ${before.term} to ${term}: a term must survive a restart`);
    }
    if (term === before.term && before.vote !== null && vote !== null && vote !== before.vote) {
      broken.push(`${node} voted for ${before.vote} and for ${vote} in term ${term}`);
    }
    if (terms.length < before.commit) {
      broken.push(
        `the log of ${node} ends at ${terms.length}, though entry ${before.commit} was committed there`,
      );
    }
    const leader = this.#leaders.get(term);
    if (role === 'leader') {
      if (leader === undefined) this.#leaders.set(term, node);
      else if (leader !== node) broken.push(`${leader} and ${node} both lead in term ${term}`);
    }
    // Some programs report their commit index, but not their log.
    const shown = Math.min(commit, terms.length);
    this.#memories.set(node, {
      term,
      vote: term === before.term ? (vote ?? before.vote) : vote,
      commit: Math.max(shown, terms.length < before.commit ? 0 : before.commit),
    });
    return broken;
  }
}
