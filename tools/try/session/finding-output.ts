/**
 * Prints each finding as soon as the judge has it, and saves the script that repeats it. The user then has both even if `try` is killed.
 *
 * @module
 */

import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { print } from '../../../src/base/console/terminal.ts';
import { BugWatch } from '../../../src/base/text/bug-log.ts';
import { freeScriptPath, writeScriptFile } from '../../../src/base/text/output-script.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { linesOf, scriptOf } from '../schedule.ts';
import { raceIn } from '../search/race.ts';
import { acceptanceText } from '../verdict/acceptance.ts';
import { exitText } from '../verdict/exit-text.ts';
import type { Finding } from '../verdict/finding.ts';
import type { JudgedFinding } from '../verdict/finding-list.ts';
import { reportedLevelOf, ruleFieldsOf } from '../verdict/rules.ts';
import { hasFailed, type ObservedRun } from '../verdict/run.ts';
import { failsJob } from '../verdict/status.ts';
import { type TracedCall, withLives } from './call-lives.ts';
import { readersOf, type TryFlags } from './flags.ts';
import type { TryFinding } from './try-result.ts';
import { findingText, fullText, shortText } from './verdict-text.ts';

interface OutputOptions {
  readonly flags: Pick<TryFlags, 'from' | 'target' | 'json' | 'save' | 'script' | 'report'>;
  readonly nodes: number;
  readonly clusterOf: (run: ObservedRun) => Cluster;
  /** Returns the command that runs this script. */
  readonly repeat: (script: string, test?: string) => string;
  /** Called before anything is printed. */
  readonly clearLine: () => void;
}

const MAX_SCRIPTS = 10;

/** The folder for the scripts that repeat failed tests. */
const OBSERVATIONS = 'raftkv-observations';

export class FindingOutput {
  readonly #options: OutputOptions;
  readonly #waiting: JudgedFinding[] = [];
  /** By the calls of the finding, which stay the same when its status or its schedule changes. */
  readonly #traced = new Map<Finding['calls'], readonly TracedCall[]>();
  readonly #scripts = new Map<Finding['calls'], string>();
  readonly #observationScripts = new Map<Finding['calls'], string>();
  readonly #causes = new Set<string>();
  readonly #bugs = new BugWatch();

  constructor(options: OutputOptions) {
    this.#options = options;
  }

  add(entry: JudgedFinding): void {
    this.#waiting.push(entry);
  }

  /** Call this before the next run, while the cluster still knows the calls. */
  async flush(): Promise<void> {
    const { flags, clearLine } = this.#options;
    for (const entry of this.#waiting.splice(0)) {
      // The finding may be a consequence of that bug.
      if (entry.status === 'passed-on' || this.#bugs.bugs !== null) continue;
      const finding = await this.describe(entry);
      if (flags.json || !failsJob(entry)) continue;
      const cause = `${finding.status} ${finding.kind} ${finding.remedy}`;
      const output = this.#causes.size === 0 && hasFailed(entry.run) ? entry.run.end.output : '';
      clearLine();
      print(this.#causes.has(cause) ? shortText(finding) : fullText(finding, output));
      this.#causes.add(cause);
    }
  }

  /** Returns the finding as data, and writes its script. */
  async describe(entry: JudgedFinding): Promise<TryFinding> {
    const { finding, run, schedule, status, site, again, acceptance, unit } = entry;
    const calls =
      this.#traced.get(finding.calls) ?? (await withLives(finding.calls, run, this.#options.clusterOf(run)));
    this.#traced.set(finding.calls, calls);
    const script = this.#save(entry);
    return {
      ...finding,
      ...ruleFieldsOf(entry),
      level: reportedLevelOf(entry),
      harm: finding.harm ?? (hasFailed(run) ? exitText(run.end) : finding.text),
      calls,
      status,
      site: site?.label ?? null,
      ...(unit === undefined ? {} : { test: unit }),
      faults: schedule === 'script' ? [...run.faults.values()] : linesOf(schedule),
      script,
      repeat: script === null ? null : this.#options.repeat(script, unit),
      again,
      race: failsJob(entry) ? raceIn(run, finding.kind, finding.calls[0]?.keys[0]) : [],
      accept: acceptanceText(acceptance),
    };
  }

  /** Writes the script of a finding that fails the job, or of a failed test. Returns its path. */
  #save(entry: JudgedFinding): string | null {
    const { finding, rule, schedule, seed, unit } = entry;
    const { flags, nodes, repeat } = this.#options;
    if (!failsJob(entry) && rule !== 'test-failed') return null;
    if (schedule === 'script' || flags.script !== undefined) return flags.script ?? null;
    if (schedule.length === 0) return null;
    const path = failsJob(entry) ? this.#pathOfFailure(entry) : this.#pathOfObservation(entry);
    if (path === null) return null;
    const comment = `${repeat(path, unit)}\n${findingText({ ...finding, ...ruleFieldsOf(entry) })}`;
    writeScriptFile(path, scriptOf(schedule, { nodes, seed, comment }), readersOf(flags));
    return path;
  }

  #pathOfFailure({ finding, seed }: JudgedFinding): string | null {
    const known = this.#scripts.get(finding.calls);
    if (known === undefined && this.#scripts.size >= MAX_SCRIPTS) return null;
    const { save } = this.#options.flags;
    const taken = [...this.#scripts.values()];
    const named = save === undefined || taken.includes(save) ? undefined : save;
    const path = known ?? named ?? freeScriptPath(save ?? `try-${seed}.chaos`, taken);
    this.#scripts.set(finding.calls, path);
    return path;
  }

  /** A green job can have many of these scripts, so they get a folder: in that of the report, or beside the other scripts. */
  #pathOfObservation({ finding }: JudgedFinding): string {
    const { report, save = '' } = this.#options.flags;
    const folder = join(report ?? dirname(save), OBSERVATIONS);
    const scripts = this.#observationScripts;
    const path = scripts.get(finding.calls) ?? freeScriptPath(join(folder, `${scripts.size + 1}.chaos`));
    mkdirSync(folder, { recursive: true });
    scripts.set(finding.calls, path);
    return path;
  }

  /** Gives the name of `--save` to the script of the finding that decides the verdict. */
  putFirst({ finding }: JudgedFinding): void {
    const { save } = this.#options.flags;
    const own = this.#scripts.get(finding.calls);
    const [holder] = [...this.#scripts].find(([, path]) => path === save) ?? [];
    if (save === undefined || holder === undefined) return;
    if (own === undefined) this.#scripts.delete(holder);
    else this.#scripts.set(holder, own);
    this.#scripts.set(finding.calls, save);
  }
}
