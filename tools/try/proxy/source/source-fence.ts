/**
 * Gives the program no route to the server of `--from`. `hooks/source-fence.pl` starts the program, and sees each of its `connect` calls.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { isIP, isIPv4 } from 'node:net';
import { release } from 'node:os';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { printHostPort } from '../../../../src/base/addresses/host-port.ts';
import { listenAddresses } from '../../../../src/base/addresses/listen-addresses.ts';
import { shippedFile } from '../../../../src/base/config/load-config.ts';
import { OperationFailed } from '../../../../src/base/console/cli-error.ts';
import { Child, childExitText } from '../../../../src/base/system/child.ts';
import { printableLine } from '../../../../src/base/text/printable.ts';
import type { TargetServer } from '../open-server.ts';
import { ServerData } from '../shared/server-data.ts';
import { readSetting } from '../shared/server-state.ts';
import { isThisMachine, ownAddresses, READ_THE_URL, type SourceGuard } from './source-guard.ts';

const IPV4_IN_IPV6 = `${'0'.repeat(20)}ffff`;
/** 127.0.0.0/8. */
const IPV4_LOOPBACK = `${IPV4_IN_IPV6}7f`;
/** Perl warns about a locale that is not installed. */
const ENVIRONMENT = { PERL_BADLANG: '0' };
const PROBE_OUTPUT_MS = 5_000;
const PROCESSORS: readonly string[] = ['x64', 'arm64'];
const OLDEST_LINUX = { major: 5, minor: 5 } as const;

export type FenceSupport =
  | { readonly kind: 'works'; readonly perl: string }
  /** `unsupported`: the system lacks something that the manual asks for. `broken`: the system has all that, but the fence fails. */
  | { readonly kind: 'unsupported' | 'broken'; readonly reason: string };

const script = (): string => shippedFile('tools/try/hooks/source-fence.pl');

/** Returns the 32 hexadecimal digits of an IP address, in the form of IPv6. */
export function hexOfAddress(address: string): string {
  if (isIPv4(address)) return IPV4_IN_IPV6 + Buffer.from(address.split('.').map(Number)).toString('hex');
  // A URL writes an embedded IPv4 address in hexadecimal.
  const canonical = new URL(`tcp://[${address.replace(/%.*/, '')}]`).hostname.slice(1, -1);
  const [head = '', tail = ''] = canonical.split('::').map(half =>
    half
      .split(':')
      .map(group => group.padStart(4, '0'))
      .join(''),
  );
  return head.padEnd(32 - tail.length, '0') + tail;
}

/** Returns the ports and the Unix socket of the server, as far as it tells them. */
async function listenersOf(server: TargetServer): Promise<{ ports: readonly number[]; socket: string }> {
  const data = new ServerData(server);
  try {
    await data.open();
    const [port, tlsPort, socket] = await Promise.all(
      ['port', 'tls-port', 'unixsocket'].map(name => readSetting(data, name)),
    );
    const ports = [Number(port), Number(tlsPort)].filter(each => each > 0);
    // Behind a tunnel or a container's port mapping, the server's own ports are not those of this address.
    if (ports.includes(server.port)) return { ports, socket: socket ?? '' };
  } catch {
    // The address of `--from` is then the only known one.
  } finally {
    data.close();
  }
  return { ports: [server.port], socket: '' };
}

/** A server of this machine may listen on all of its addresses. */
async function rulesFor(server: TargetServer): Promise<readonly string[]> {
  const isLocal = await isThisMachine(server.host);
  const addresses = isLocal
    ? [...ownAddresses(), '0.0.0.0', '::', '::1']
    : await listenAddresses(server.host);
  const prefixes = addresses.filter(address => isIP(address) !== 0).map(hexOfAddress);
  if (isLocal) prefixes.push(IPV4_LOOPBACK);
  const { ports, socket } = await listenersOf(server);
  const rules = ports.flatMap(port => prefixes.map(prefix => `tcp:${port}:${prefix}`));
  return isLocal && isAbsolute(socket) ? [...rules, `unix:${socket}`] : rules;
}

/**
 * Lets one `connect` pass and expects the next one to be stopped. Both name plain files of this package, so neither can succeed.
 * Returns why that failed, or null.
 */
async function probeFailure(perl: string): Promise<string | null> {
  const program = `for (qw(hook.cjs source-fence.pl)) { socket(my $s, 1, 1, 0); connect($s, pack 'S Z*', 1, $_) }`;
  let report = '';
  let errors = '';
  const child = new Child(perl, [script(), process.arch, `unix:${script()}`, '--', perl, '-e', program], {
    cwd: dirname(script()),
    env: { ...process.env, ...ENVIRONMENT },
    hasInput: false,
    onExtraOutput: chunk => {
      report += chunk;
    },
  });
  child.stdout.resume();
  child.stderr.on('data', (chunk: Buffer) => {
    errors += chunk;
  });
  const exit = await child.finished(PROBE_OUTPUT_MS);
  if (report.startsWith('reached ')) return null;
  const [message = ''] = (exit.error?.message ?? errors).trim().split('\n');
  if (message !== '') return printableLine(message);
  return exit.code === 0
    ? `${perl} did not stop a trial connection`
    : `${perl} ended with ${childExitText(exit)}`;
}

/** @param kernel such as `5.15.153.1-microsoft-standard-WSL2` */
export function isFenceSystem(platform: string, processor: string, kernel: string): boolean {
  const [major = 0, minor = 0] = kernel.split('.').map(part => Number.parseInt(part, 10));
  const isOld = major < OLDEST_LINUX.major || (major === OLDEST_LINUX.major && minor < OLDEST_LINUX.minor);
  return platform === 'linux' && PROCESSORS.includes(processor) && !isOld;
}

/** Tries the fence. It can work on an older Linux too, if its vendor has added the system calls. */
export async function fenceSupport(): Promise<FenceSupport> {
  const otherSystem = {
    kind: 'unsupported',
    reason: 'that needs Linux 5.5 or newer on x64 or arm64',
  } as const;
  if (process.platform !== 'linux') return otherSystem;
  const perl = (process.env.PATH ?? '')
    .split(delimiter)
    .filter(isAbsolute)
    .map(folder => join(folder, 'perl'))
    .find(existsSync);
  if (perl === undefined) return { kind: 'unsupported', reason: 'that needs perl on the PATH' };
  const failure = await probeFailure(perl);
  if (failure === null) return { kind: 'works', perl };
  return isFenceSystem(process.platform, process.arch, release())
    ? { kind: 'broken', reason: `its guard fails on this system (${failure})` }
    : otherSystem;
}

export async function createFence(perl: string, server: TargetServer): Promise<SourceGuard> {
  const words = [perl, script(), process.arch, ...(await rulesFor(server)), '--'];
  const reachedText = (name: string): string =>
    `${printableLine(name)} tried to connect to ${printHostPort(server)}, the server of --from, so try ended the program. ` +
    `The server is unchanged; ${READ_THE_URL}`;
  return {
    kind: 'fence',
    beginRun() {
      let report = '';
      const onReport = (chunk: Buffer): void => {
        report += chunk;
      };
      return {
        launcher: { words, environment: ENVIRONMENT, onReport },
        async end() {
          const [, event, detail = ''] = /^(reached|exec) (.*)/.exec(report) ?? [];
          if (event === 'reached') throw new OperationFailed(reachedText(detail));
          return event === 'exec' ? Number(detail) : undefined;
        },
      };
    },
  };
}
