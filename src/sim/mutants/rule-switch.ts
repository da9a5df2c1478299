/**
 * Turns rules of Raft off and on for all nodes of this thread, also while they run.
 *
 * @module
 */
import { excuseAssertions } from '../../base/text/bug-log.ts';
import { type BrokenRules, causeOfDamage, RAFT_RULES, type RuleName } from '../../contract/raft-rules.ts';
import { Raft } from '../../store/raft/raft.ts';
import type { RaftState } from '../../store/raft/state.ts';
import { Patches } from './mutant.ts';
import { mutantNamed } from './mutants.ts';

type Settings = Partial<RaftState['config']>;

const SETTINGS: Partial<Record<RuleName, Settings>> = {
  // The leader spares messages only because the check notices a silent member.
  'check-quorum': { checkQuorum: false, optionalReplies: false, thriftyBytes: 0 },
  'pre-vote': { preVote: false },
};

/** Changes the settings of each core at its next input. */
function changeSettings(patches: Patches, settings: Settings): void {
  const changed = new WeakSet<Raft>();
  const change = (core: Raft): void => {
    if (changed.has(core)) return;
    changed.add(core);
    const { config } = core.inspect();
    const before = { ...config };
    Object.assign(config, settings);
    patches.onUndo(() => Object.assign(config, before));
  };
  for (const input of ['tick', 'step', 'campaign'] as const)
    patches.method(
      Raft,
      input,
      original =>
        function (this: Raft, ...given: unknown[]) {
          change(this);
          Reflect.apply(original, this, given);
        },
    );
}

export class RuleSwitch {
  readonly #patches = new Patches();

  set(rules: BrokenRules): void {
    const patches = this.#patches;
    // Patches can be undone only in reverse order, so each change begins afresh.
    patches.undo();
    if (causeOfDamage(rules) !== null) patches.onUndo(excuseAssertions());
    for (const name of rules.off) {
      const mutant = mutantNamed(RAFT_RULES[name].mutant ?? '');
      if (mutant === undefined) changeSettings(patches, SETTINGS[name] ?? {});
      else mutant.install(patches);
    }
  }

  /** Turns all rules on, and counts failed assertions as bugs again. */
  undo(): void {
    this.#patches.undo();
  }
}
