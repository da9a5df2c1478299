/**
 * `raftkv deploy`: installs and runs the servers of a config on their hosts, over ssh.
 *
 * @module
 */

import { chmodSync, readdirSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { EXIT_FAILED, InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { print, printError, printJson } from '../../base/console/terminal.ts';
import { plainCount } from '../../base/text/count.ts';
import { OutputFolder } from '../../base/text/output-folder.ts';
import { configOf, readName, wholeNumber } from '../../flags/arguments.ts';
import { collectConfig } from '../../ops/deploy/config-files.ts';
import { containerFiles, MOUNTED_FOLDER, PRIVATE_FOLDER } from '../../ops/deploy/container-files.ts';
import { deploy, type HostReport } from '../../ops/deploy/deploy.ts';
import { DeployError } from '../../ops/deploy/deploy-error.ts';
import type { DeployTarget, HostResult } from '../../ops/deploy/deployment.ts';
import { listedHosts } from '../../ops/deploy/listed-hosts.ts';
import { type HostState, hostLogs, hostStates, stopHosts } from '../../ops/deploy/operate.ts';
import { PROGRAM_ARCHIVE, packProgram } from '../../ops/deploy/pack.ts';
import { collectProgram, PROGRAM_ENTRY } from '../../ops/deploy/program-files.ts';
import { demandSameCluster } from '../../ops/deploy/same-cluster.ts';
import { systemdUnit, unitNameOf } from '../../ops/deploy/systemd-units.ts';
import { makeDirectory } from '../../store/storage/disk/make-directory.ts';

export interface DeployFlags {
  readonly user?: string;
  readonly identity?: string;
  readonly port?: number;
  readonly sshPort?: number;
  readonly knownHosts?: string;
  readonly acceptNewHostKeys?: true;
  readonly sshConfig?: string;
  readonly sshOption: readonly string[];
  readonly dir: string;
  readonly node?: string;
  readonly only?: readonly string[];
  readonly renamed?: ReadonlyMap<string, string>;
  readonly within: number;
  readonly dryRun?: true;
  /** False with `--no-start`. */
  readonly start: boolean;
  readonly stop?: true;
  readonly status?: true;
  readonly logs?: true;
  readonly lines: number;
  readonly writeSystemd?: string;
  readonly writeContainer?: string;
  readonly json?: true;
}

const collect = (value: string, before: readonly string[]): readonly string[] => [...before, value];

const WHAT_ELSE = ['stop', 'status', 'logs', 'dryRun', 'writeSystemd', 'writeContainer'] as const;

export const deployCommand = (): Command =>
  new Command('deploy')
    .description('Install and start the servers over ssh. Run it again to apply changes.')
    .argument('<config>', 'config file of the cluster')
    .option('--user <name>', 'user for ssh')
    .option('--identity <file>', 'private key for ssh')
    .option(
      '--dir <directory>',
      'installation directory, relative to the home directory; %h stands for the name of the host',
      'raftkv',
    )
    .option('--ssh-port <port>', 'port for ssh', wholeNumber(1, 65_535))
    .option('--port <port>', 'the same as --ssh-port', wholeNumber(1, 65_535))
    .option('--known-hosts <file>', 'file with the host keys to trust')
    .option('--accept-new-host-keys', 'trust new hosts; always reject changed keys')
    .option('--ssh-config <file>', 'configuration file for ssh')
    .addOption(
      new Option('--ssh-option <name=value>', 'additional option for ssh -o; may be repeated')
        .argParser(collect)
        .default([], 'none'),
    )
    .option('--node <program>', 'path of Node.js on the hosts (default: node)')
    .option('--only <host...>', 'only these hosts')
    .option('--renamed <old=new...>', 'hosts whose address has changed since the last deploy', readName)
    .option('--within <seconds>', 'timeout for a host to become ready, or to stop', wholeNumber(1, 3600), 60)
    .option('--dry-run', 'check the config on the hosts, print the plan, and change nothing')
    .option('--no-start', 'install only, for servers that systemd starts')
    .option('--stop', 'stop the servers and keep their data')
    .option('--status', 'print the state of the server on each host')
    .option('--logs', 'print the last log lines of the servers')
    .addOption(
      new Option('--lines <count>', 'number of lines for --logs')
        .argParser(wholeNumber(1, 100_000))
        .default(50),
    )
    .option('--write-systemd <directory>', 'write a systemd unit for each host, and do nothing else')
    .option('--write-container <directory>', 'write the files for a container image, and do nothing else')
    .option('--json', 'print JSON, one object per host')
    .action(run);

const run = async (path: string, flags: DeployFlags): Promise<void> => {
  const chosen = WHAT_ELSE.filter(name => flags[name] !== undefined);
  if (chosen.length > 1) {
    throw new InvalidOperation(
      'use only one of --stop, --status, --logs, --dry-run, --write-systemd and --write-container',
    );
  }
  const configured = targetOf(path, flags);
  const isOffline = flags.writeContainer !== undefined;
  try {
    const target = isOffline ? configured : await withListedHosts(configured, flags);
    checkOnly(target, flags);
    if (flags.writeSystemd !== undefined) return writeSystemd(target, flags.writeSystemd);
    if (flags.writeContainer !== undefined) return await writeContainer(target, flags.writeContainer);
    if (flags.stop) return await stop(target, flags);
    if (flags.status) return await showStates(target, flags);
    if (flags.logs) return await showLogs(target, flags);
    await bring(target, flags);
  } catch (error) {
    throw error instanceof DeployError ? new OperationFailed(error.message) : error;
  }
};

/** Follows the list of hosts that the data has. */
const withListedHosts = async (target: DeployTarget, flags: DeployFlags): Promise<DeployTarget> => {
  const { only, writeSystemd } = flags;
  const { hosts: listed, installations, conflict } = await listedHosts(target);
  if (conflict !== null) {
    const text = `the hosts have the data of different clusters (${conflict})`;
    if (only === undefined && !(flags.stop || flags.status || flags.logs))
      throw new OperationFailed(
        `${text}: empty the data directories of the old cluster, or name the other hosts with --only`,
      );
    printError(text);
  }
  if (listed === null && writeSystemd !== undefined)
    printError('no host has shown a list of hosts, so the units follow the servers in the config');
  if (listed === null) return { ...target, installations };
  const widened = { ...target, installations, listed, hosts: only ?? listed };
  const onlyReads = flags.status || flags.logs || writeSystemd !== undefined;
  if (only === undefined && !onlyReads) await demandSameCluster(widened);
  if (listed.join() !== target.config.servers.join()) {
    printError(
      `the hosts of the cluster are ${listed.join(', ')}; the servers in the config no longer count`,
    );
  }
  return widened;
};

const checkOnly = ({ config, listed = [] }: DeployTarget, { only = [] }: DeployFlags): void => {
  const known = [...new Set([...listed, ...config.servers])];
  const unknown = only.find(host => !known.includes(host));
  if (unknown === undefined) return;
  throw new InvalidOperation(`--only: expected one of ${known.join(', ')}, found ${unknown}`);
};

const targetOf = (path: string, flags: DeployFlags): DeployTarget => {
  const { config, file } = configOf(path);
  const unsafe = flags.sshOption.find(option => /^\s*stricthostkeychecking\b/i.test(option));
  if (unsafe !== undefined) {
    throw new InvalidOperation(
      `--ssh-option ${unsafe}: host keys are always checked; see --accept-new-host-keys`,
    );
  }
  return {
    config,
    configFile: file,
    hosts: flags.only ?? config.servers,
    directory: flags.dir,
    node: flags.node ?? 'node',
    access: {
      user: flags.user ?? null,
      identity: flags.identity ?? null,
      port: flags.sshPort ?? flags.port ?? null,
      knownHosts: flags.knownHosts ?? null,
      acceptNewHostKeys: flags.acceptNewHostKeys === true,
      sshConfig: flags.sshConfig ?? null,
      options: flags.sshOption,
    },
    formerNames: new Map([...(flags.renamed ?? [])].map(([old, name]) => [name, old])),
    limitMs: flags.within * 1000,
  };
};

const bring = async (target: DeployTarget, flags: DeployFlags): Promise<void> => {
  const isDryRun = flags.dryRun === true;
  const results = await deploy(target, {
    isDryRun,
    isInstallOnly: !flags.start,
    onProgress: (host, text) => printError(`${host}: ${text}`),
  });
  report(results, flags, value => (isDryRun ? planText(value) : doneText(value)));
};

const DONE: Readonly<Record<HostReport['change'], string>> = {
  none: 'unchanged',
  install: 'installed, not started',
  start: 'started',
  restart: 'restarted',
};

const doneText = ({ change, copied, wasLinked, directory, release, pid, ready }: HostReport): string => {
  const isSame = change === 'install' && copied.length === 0 && wasLinked;
  const parts = [
    isSame ? 'unchanged, not started' : DONE[change],
    ...(copied.length === 0 ? [] : [`${copied.join(' and ')} copied`]),
    `${release} in ${directory}`,
    ...(pid === null ? [] : [`process ${pid}`]),
    ...(ready === null ? [] : [ready]),
  ];
  return parts.join(', ');
};

const planText = ({ change, copied, directory, release }: HostReport): string => {
  if (change === 'none') return `would stay unchanged: ${release} in ${directory}`;
  const verb = change === 'install' ? 'install' : change;
  return `would ${copied.length === 0 ? '' : `copy ${copied.join(' and ')} and `}${verb}: ${release} in ${directory}`;
};

const stop = async (target: DeployTarget, flags: DeployFlags): Promise<void> => {
  const texts = {
    stopped: 'stopped; its data stays',
    'was-stopped': 'unchanged: nothing was running',
    absent: 'unchanged: nothing was ever deployed there',
  } as const;
  report(
    await stopHosts(target),
    flags,
    state => texts[state],
    state => ({ state }),
  );
};

/** Prints the state of each host. Exits with 1 unless every host runs and is ready. */
const showStates = async (target: DeployTarget, flags: DeployFlags): Promise<void> => {
  const results = await hostStates(target);
  report(results, flags, stateText);
  if (results.some(result => !result.ok || result.value.ready === null || result.value.problem !== null))
    process.exitCode = EXIT_FAILED;
};

const stateText = ({ directory, release, config, pid, ready, problem }: HostState): string => {
  if (release === null) return `nothing was deployed in ${directory}`;
  const what = `${release}, config ${config ?? '?'}, in ${directory}`;
  if (pid === null) return `stopped: ${what}`;
  return `process ${pid}, ${what}: ${problem === null ? (ready ?? 'not ready yet') : `cannot serve: ${problem}`}`;
};

const showLogs = async (target: DeployTarget, flags: DeployFlags): Promise<void> => {
  const results = await hostLogs(target, flags.lines);
  report(
    results,
    flags,
    lines => `the last ${plainCount(lines.length, 'line')}\n${lines.map(line => `  ${line}`).join('\n')}`,
    lines => ({ lines }),
  );
};

const report = <T extends object | string>(
  results: readonly HostResult<T>[],
  flags: DeployFlags,
  textOf: (value: T) => string,
  dataOf: (value: T) => object = value => value as object,
): void => {
  for (const result of results) {
    const { host } = result;
    if (flags.json) {
      printJson(
        result.ok
          ? { host, ok: true, ...dataOf(result.value) }
          : { host, ok: false, code: result.error.code, error: result.error.message },
      );
    } else if (result.ok) print(`${host}: ${textOf(result.value)}`);
    else printError(`${host}: ${result.error.message}`);
  }
  const failed = results.filter(({ ok }) => !ok).length;
  if (failed === 0) return;
  process.exitCode = EXIT_FAILED;
  if (!flags.json) printError(`${failed} of ${plainCount(results.length, 'host')} failed`);
};

const USUAL_NODE = '/usr/bin/node';

/**
 * Writes systemd units and container files for users who do not start their servers with `raftkv deploy`.
 *
 * Writes one unit per host, for the files that `raftkv deploy --no-start` installs.
 */
const writeSystemd = (target: DeployTarget, folder: string): void => {
  const { config, hosts, directory, access } = target;
  const node = target.node === 'node' ? USUAL_NODE : target.node;
  if (!isAbsolute(directory)) {
    throw new InvalidOperation(`--write-systemd: expected an absolute --dir, found ${directory}`);
  }
  if (!isAbsolute(node))
    throw new InvalidOperation(`--write-systemd: expected an absolute --node, found ${node}`);
  const entry = PROGRAM_ENTRY;
  const units = hosts.map(host => {
    const member = target.listed?.find(other => other !== host);
    const options = { config, host, member, directory: directory.replaceAll('%h', host), node, entry };
    return [unitNameOf(host), systemdUnit({ ...options, user: access.user })] as const;
  });
  writeFiles(folder, new Map(units), () => makeDirectory(folder));
};

/** Writes a folder from which an image can be built: the program, the config and its files, a Dockerfile, and a compose file. */
const writeContainer = async (target: DeployTarget, folder: string): Promise<void> => {
  const mounted = [...collectConfig(target.configFile).files].map(
    ([name, content]) => [`${MOUNTED_FOLDER}/${name}`, content] as const,
  );
  const files = new Map<string, string | Buffer>([
    ...containerFiles(target.config),
    [PROGRAM_ARCHIVE, await packProgram(collectProgram())],
    ...mounted,
  ]);
  demandOwnPrivateFolder(folder, files);
  writeFiles(folder, files, () => {
    for (const [name] of mounted) makeDirectory(join(folder, dirname(name)));
    chmodSync(join(folder, PRIVATE_FOLDER), 0o700);
  });
  // Any user of a container must be able to read what it mounts, whatever the umask is.
  for (const [name] of mounted) {
    for (let inner = name as string; inner !== PRIVATE_FOLDER; inner = dirname(inner))
      chmodSync(join(folder, inner), inner === name ? 0o644 : 0o755);
  }
};

/** The command closes the private folder to other users, which must not lock them out of a project's own files. */
function demandOwnPrivateFolder(folder: string, files: ReadonlyMap<string, unknown>): void {
  const path = join(folder, PRIVATE_FOLDER);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true || (stats.mode & 0o077) === 0) return;
  const written = new Set([...files.keys()].map(name => resolve(folder, name)));
  const other = readdirSync(path, { recursive: true, withFileTypes: true }).find(
    entry => !entry.isDirectory() && !written.has(resolve(entry.parentPath, entry.name)),
  );
  if (other === undefined) return;
  throw new OperationFailed(
    `${path} has other files, such as ${other.name}, and would get the mode 700: name another folder for --write-container`,
  );
}

/** Changes nothing if one of the files belongs to the user. */
function writeFiles(
  folder: string,
  files: ReadonlyMap<string, string | Buffer>,
  makeFolders: () => void,
): void {
  const output = new OutputFolder(folder);
  for (const [name, content] of files) output.check(name, content);
  makeFolders();
  for (const [name, content] of files) {
    output.write(name, content, 'umask');
    print(join(folder, name));
  }
}
