/**
 * Installs one program and one config on every host of a config, and runs the servers until they are ready.
 *
 * The steps are: probe all hosts; copy what is missing, which does not affect running servers; start all stopped hosts
 * at the same time, because they need each other to become ready; then restart the hosts that run another program or
 * config, one after the other: first those that cannot serve, and each only if the majority can spare it. A host that fails is reported and left as it is.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { HostRow } from '../../cluster/control/status/host-states.js';
import { type ConfigFiles, collectConfig } from './config-files.js';
import { DeployError } from './deploy-error.js';
import { checkHosts, type DeployTarget, type HostResult, onEachHost, variablesOf } from './deployment.js';
import { canBeSpared, healthIn, needIn, problemOfHost } from './host-health.js';
import { Packer } from './pack.js';
import { collectProgram, type ProgramFiles } from './program-files.js';
import { type Answers, RemoteHost } from './remote-host.js';
import {
  HEALTH_SCRIPT,
  INSTALL_SCRIPT,
  LINK_SCRIPT,
  PROBE_SCRIPT,
  ROLL_CALL_SCRIPT,
  START_SCRIPT,
  WAIT_SCRIPT,
} from './scripts.js';

/** The change that a deployment makes on a host, or would make in a dry run. */
export type HostChange = 'none' | 'install' | 'start' | 'restart';

export interface HostReport {
  readonly change: HostChange;
  /** Archives that were copied to the host, or would be copied in a dry run. */
  readonly copied: readonly ('program' | 'config')[];
  /** Whether the links for the next start had this program and this config already. */
  readonly wasLinked: boolean;
  readonly directory: string;
  readonly release: string;
  readonly pid: number | null;
  /** Message of the servers when they became ready; null: nothing was started, or no server runs (dry run). */
  readonly ready: string | null;
}

export interface DeployOptions {
  /** If true, the deployment only reports its steps and changes nothing. */
  readonly isDryRun: boolean;
  /** Copy and install only. Another program, such as systemd, starts the servers. */
  readonly isInstallOnly: boolean;
  /** Receives progress messages, one line each. */
  readonly onProgress: (host: string, text: string) => void;
}

interface Probe {
  readonly change: HostChange;
  readonly missing: readonly ('program' | 'config')[];
  readonly wasLinked: boolean;
  readonly directory: string;
  readonly upload: string | null;
  readonly pid: number | null;
  readonly ready: string | null;
}

/** @throws DeployError `local` if the deployment cannot start; errors of a host are in its result */
export async function deploy(
  target: DeployTarget,
  options: DeployOptions,
): Promise<readonly HostResult<HostReport>[]> {
  checkHosts(target);
  const deployment = new Deployment(target, options);
  try {
    return await deployment.run();
  } finally {
    deployment.close();
  }
}

class Deployment {
  readonly #target: DeployTarget;
  readonly #options: DeployOptions;
  readonly #program: ProgramFiles = collectProgram();
  readonly #config: ConfigFiles;
  readonly #packer = new Packer();
  readonly #failures = new Map<string, DeployError>();
  readonly #probes = new Map<string, Probe>();
  readonly #reports = new Map<string, HostReport>();

  constructor(target: DeployTarget, options: DeployOptions) {
    this.#target = target;
    this.#options = options;
    this.#config = collectConfig(target.configFile, !options.isDryRun);
  }

  close(): void {
    this.#packer.remove();
  }

  async run(): Promise<readonly HostResult<HostReport>[]> {
    const { hosts } = this.#target;
    await this.#step(hosts, host => this.#probe(host));
    if (this.#options.isDryRun) {
      for (const host of this.#probes.keys()) this.#reportAsFound(host);
      return this.#results();
    }
    await this.#step(
      this.#hostsTo(({ upload }) => upload !== null),
      host => this.#install(host),
    );
    await this.#step(
      this.#hostsTo(({ change }) => change === 'install'),
      host => this.#link(host),
    );
    await this.#step(
      this.#hostsTo(({ change }) => change === 'none'),
      host => this.#confirm(host),
    );
    const fresh = this.#hostsTo(({ change }) => change === 'start');
    await this.#step(fresh, host => this.#start(host));
    await this.#step(fresh, host => this.#confirm(host));
    for (const host of await this.#sickFirst(this.#hostsTo(({ change }) => change === 'restart'))) {
      // The next host keeps serving until this host is ready again. If a host fails, the remaining hosts are not
      // restarted.
      if (this.#failures.size > 0) this.#failures.set(host, notTried());
      else await this.#step([host], () => this.#restart(host));
    }
    await this.#step(
      this.#hostsTo(({ change }) => change === 'none'),
      host => this.#demandServing(host),
    );
    return this.#results();
  }

  async #step(hosts: readonly string[], work: (host: string) => Promise<void>): Promise<void> {
    const left = hosts.filter(host => !this.#failures.has(host));
    for (const result of await onEachHost(left, work)) {
      if (!result.ok) this.#failures.set(result.host, result.error);
    }
  }

  #hostsTo(condition: (probe: Probe) => boolean): readonly string[] {
    return this.#target.hosts.filter(host => {
      const probe = this.#probes.get(host);
      return probe !== undefined && !this.#failures.has(host) && condition(probe);
    });
  }

  #results(): readonly HostResult<HostReport>[] {
    return this.#target.hosts.map(host => {
      const value = this.#reports.get(host);
      const error = this.#failures.get(host);
      if (value !== undefined && error === undefined) return { host, ok: true, value };
      return { host, ok: false, error: error ?? new DeployError('local', 'nothing was done') };
    });
  }

  async #probe(host: string): Promise<void> {
    const mode = this.#options.isDryRun ? 'look' : 'upload';
    const answers = await this.#run(host, PROBE_SCRIPT, { mode });
    const pid = numberIn(answers, 'pid');
    const isCurrent =
      answers.get('running-release')?.[0] === this.#program.name &&
      answers.get('running-config')?.[0] === this.#config.name &&
      !answers.has('missing') &&
      !answers.has('edited');
    const change = pid === null ? 'start' : isCurrent ? 'none' : 'restart';
    this.#probes.set(host, {
      change: this.#options.isInstallOnly ? 'install' : change,
      missing: (answers.get('missing') ?? []).filter(what => what === 'program' || what === 'config'),
      wasLinked:
        answers.get('release')?.[0] === this.#program.name &&
        answers.get('config')?.[0] === this.#config.name,
      directory: answers.get('directory')?.[0] ?? '',
      upload: answers.get('upload')?.[0] ?? null,
      pid,
      ready: answers.get('ready')?.[0] ?? null,
    });
  }

  async #install(host: string): Promise<void> {
    const { missing = [], upload } = this.#probes.get(host) ?? {};
    if (typeof upload !== 'string' || !/^\/tmp\/raftkv-upload\.\w+$/.test(upload)) {
      throw new DeployError('refused', `no folder to copy to: ${upload}`);
    }
    const archives = await Promise.all(
      missing.map(what =>
        what === 'program' ? this.#packer.program(this.#program) : this.#packer.config(this.#config),
      ),
    );
    this.#options.onProgress(host, `copying ${missing.join(' and ')}`);
    await this.#remote(host).copy(archives, upload);
    await this.#run(host, INSTALL_SCRIPT, { upload });
  }

  async #link(host: string): Promise<void> {
    const answers = await this.#run(host, LINK_SCRIPT);
    const probe = this.#probes.get(host);
    if (probe !== undefined) this.#report(host, probe, numberIn(answers, 'pid'), null);
  }

  async #start(host: string): Promise<void> {
    this.#options.onProgress(host, 'starting');
    await this.#run(host, START_SCRIPT, { mode: 'start' });
  }

  async #sickFirst(hosts: readonly string[]): Promise<readonly string[]> {
    const sick = new Set<string>();
    await onEachHost(hosts, async host => {
      const rows = await this.#health(host, () => true);
      if (this.#probes.get(host)?.ready === null || problemOfHost(rows, host) !== null) sick.add(host);
    });
    return hosts.toSorted((one, other) => Number(sick.has(other)) - Number(sick.has(one)));
  }

  async #restart(host: string): Promise<void> {
    const need = await this.#needOf(host);
    if (need !== null) {
      throw new DeployError(
        'refused',
        `not restarted, because writes would stop: ${need}. Repair those hosts, and deploy again`,
      );
    }
    this.#options.onProgress(host, 'restarting: it runs another program or config');
    await this.#run(host, START_SCRIPT, { mode: 'restart' });
    await this.#confirm(host);
  }

  /** Returns why the majority needs the host, or null if it may stop. Another host may still catch up, so a refusal must last some seconds. */
  async #needOf(host: string): Promise<string | null> {
    const endMs = performance.now() + Math.min(this.#target.limitMs, HEALTH_WITHIN_MS);
    for (; ; await delay(HEALTH_POLL_MS)) {
      const rows = await this.#health(host, now => now.some(({ isLeader }) => isLeader));
      if (rows === null && this.#probes.get(host)?.ready !== null)
        this.#options.onProgress(host, 'its server does not tell whether the other hosts can serve');
      if (rows === null || !canBeSpared(rows, host)) return null;
      const need = needIn(await this.#run(host, ROLL_CALL_SCRIPT), rows, host);
      if (need === null || performance.now() > endMs) return need;
    }
  }

  /** The `ready` line only says that the host could serve once. */
  async #demandServing(host: string): Promise<void> {
    const rows = await this.#health(host, now => problemOfHost(now, host) === null);
    const problem = problemOfHost(rows, host);
    if (problem !== null) throw new DeployError('not-ready', `its server runs, but cannot serve: ${problem}`);
  }

  /** Returns the health of all hosts as this host sees it: as soon as it is good, or else after some seconds. */
  async #health(
    host: string,
    isGood: (rows: readonly HostRow[]) => boolean,
  ): Promise<readonly HostRow[] | null> {
    const endMs = performance.now() + Math.min(this.#target.limitMs, HEALTH_WITHIN_MS);
    for (; ; await delay(HEALTH_POLL_MS)) {
      const rows = healthIn(await this.#run(host, HEALTH_SCRIPT));
      if (rows === null || isGood(rows) || performance.now() > endMs) return rows;
    }
  }

  /** Waits until the servers of the host are ready. */
  async #confirm(host: string): Promise<void> {
    const answers = await this.#run(host, WAIT_SCRIPT);
    const [state] = answers.get('state') ?? [];
    if (state !== 'ready') {
      const log = (answers.get('log') ?? []).slice(-LOG_LINES).join('\n  ');
      const what =
        state === 'ended'
          ? 'its servers ended'
          : `its servers run but were not ready within ${this.#target.limitMs / 1000} s; see --status later`;
      throw new DeployError('not-ready', log === '' ? what : `${what}; they said:\n  ${log}`);
    }
    const probe = this.#probes.get(host);
    if (probe === undefined) return;
    this.#report(host, probe, numberIn(answers, 'pid'), answers.get('ready')?.[0] ?? null);
  }

  #reportAsFound(host: string): void {
    const probe = this.#probes.get(host);
    if (probe !== undefined) this.#report(host, probe, probe.pid, probe.ready);
  }

  #report(host: string, probe: Probe, pid: number | null, ready: string | null): void {
    const { change, missing: copied, wasLinked, directory } = probe;
    this.#reports.set(host, {
      change,
      copied,
      wasLinked,
      directory,
      release: this.#program.name,
      pid,
      ready,
    });
  }

  #run(host: string, script: string, more: Readonly<Record<string, string>> = {}): Promise<Answers> {
    const { name: release, entry } = this.#program;
    const { name: config, files, outside } = this.#config;
    const lists = { files: JSON.stringify([...files.keys()].sort()), outside: JSON.stringify(outside) };
    const variables = { ...variablesOf(this.#target, host), release, entry, config, ...lists };
    return this.#remote(host).run(script, { ...variables, ...more });
  }

  #remote(host: string): RemoteHost {
    return new RemoteHost(host, this.#target.access);
  }
}

const LOG_LINES = 5;
/** Long enough for an election, and for the news that a restarted host is back. */
const HEALTH_WITHIN_MS = 10_000;
const HEALTH_POLL_MS = 250;

const notTried = (): DeployError =>
  new DeployError('not-ready', 'goes on as it was: another host failed, and one at a time is enough');

function numberIn(answers: Answers, name: string): number | null {
  const [text] = answers.get(name) ?? [];
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : null;
}
