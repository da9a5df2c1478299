/**
 * Keeps the rules of Raft that are off in a cluster, and decides whether this cluster may turn one off.
 *
 * @module
 */
import type { BrokenRules, RuleName } from '../../contract/raft-rules.ts';
import { causeOfDamage, RULE_NAMES } from '../../contract/raft-rules.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { asControlError } from '../common/rpc/control-failure.ts';
import { findingOf } from '../supervisor/lifecycle-detail.ts';
import type { RunningNode } from '../supervisor/running-node.ts';
import type { Supervisor } from '../supervisor/supervisor.ts';
import type { OtherHosts } from './placement.ts';
import type { Roster } from './roster.ts';
import type { RuntimeSpec } from './runtime-protocol.ts';

interface Cluster {
  readonly spec: RuntimeSpec;
  readonly roster: Roster;
  readonly supervisor: Supervisor<RunningNode>;
  readonly others: OtherHosts | null;
}

/** The only rules whose damage shows without a second node. */
const OF_ONE_NODE: readonly RuleName[] = ['fsync', 'sync-directory'];
const WHERE = '`raftkv run SCRIPT` and `raftkv-tui` without `--data` start a cluster that can';

export class RuleBoard {
  /** Set by the simulator, whose nodes run in the runtime's thread. */
  switchInThread: ((rules: BrokenRules) => void) | null = null;
  readonly #cluster: Cluster;
  #broken: BrokenRules | undefined;
  #isGrowing = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Undefined until a rule is turned off. */
  get broken(): BrokenRules | undefined {
    return this.#broken;
  }

  /** Resolves when the running nodes have switched. The other nodes switch when they resume or start. @throws ControlError */
  async switch(name: RuleName, isOn: boolean): Promise<void> {
    if (!RULE_NAMES.includes(name)) throw new ControlError('bad-value', `there is no rule ${name}`);
    const obstacle = this.#obstacleOfCluster() ?? this.#obstacleOf(name, isOn);
    if (obstacle !== null) throw new ControlError('refused', `cannot switch ${name}: ${obstacle}`);
    const { off = [], everOff = [] } = this.#broken ?? {};
    if (off.includes(name) !== isOn) return;
    const rules = isOn
      ? { off: off.filter(other => other !== name), everOff }
      : { off: [...off, name], everOff: [...new Set([...everOff, name])] };
    this.#broken = rules;
    if (this.switchInThread !== null) this.switchInThread(rules);
    else await Promise.all(this.#cluster.supervisor.nodes.map(node => this.#send(node, rules)));
  }

  /** Adds the rules that were off to an error that they can cause. */
  explain(error: string, code: string | null): string {
    const cause = causeOfDamage(this.#broken);
    const isConsequence = cause !== null && findingOf(code) !== null;
    return isConsequence ? `${error} (a consequence of ${cause})` : error;
  }

  /** No rule can be switched until the result is disposed. @throws ControlError if a rule was off */
  beginGrowth(): Disposable {
    if (this.#broken !== undefined) {
      const why = `the rule ${this.#broken.everOff[0]} was off in this cluster, so its data may be wrong`;
      throw new ControlError('refused', `cannot add a host: ${why}. Start a fresh cluster`);
    }
    this.#isGrowing = true;
    return {
      [Symbol.dispose]: () => {
        this.#isGrowing = false;
      },
    };
  }

  async #send(node: number, rules: BrokenRules): Promise<void> {
    const process = this.#cluster.supervisor.process(node);
    if (process === null) return;
    const sent = asControlError(process.rpc.call('setRules', [rules])).catch((error: ControlError) => {
      if (error.code !== 'timeout' && error.code !== 'node-down') throw error;
    });
    if (process.isPaused) sent.catch(() => {});
    else await sent;
  }

  #obstacleOfCluster(): string | null {
    const { spec, others } = this.#cluster;
    if (spec.dataDirectory !== null) return `this cluster has a data directory. ${WHERE}`;
    if (others !== null || this.#isGrowing) return `this cluster has several hosts. ${WHERE}`;
    if (spec.isBreakable === true || this.switchInThread !== null) return null;
    return spec.threads === 'one'
      ? 'all nodes share one thread. Start the cluster without `--threads one`, or with `--simulated`'
      : `these nodes keep every rule. ${WHERE}, and so does \`startCluster({ breakable: true })\``;
  }

  #obstacleOf(name: RuleName, isOn: boolean): string | null {
    const { roster, spec } = this.#cluster;
    const { reads, switches } = spec.config;
    if (isOn) {
      const setting = { 'pre-vote': switches?.preVote, 'check-quorum': switches?.checkQuorum }[
        name as string
      ];
      return setting === false
        ? `the setting ${name.replace('-', '_')} has turned it off. Remove that setting`
        : null;
    }
    if (name === 'check-quorum' && reads === 'lease')
      return 'lease reads need it. Start a cluster without `reads lease`';
    const members = roster.nodes.filter(node => !roster.get(node).record.isRemoved);
    return members.length === 1 && !OF_ONE_NODE.includes(name)
      ? 'a single node cannot show the damage. Start a cluster of 3 nodes'
      : null;
  }
}
