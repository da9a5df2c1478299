/**
 * The installed program `etcd`: its version, and the environment in which it runs.
 *
 * @module
 */
import { delimiter, resolve } from 'node:path';
import { runToEnd } from '../../../base/system/run-to-end.ts';
import { isMissingProgram } from '../../../base/system/search-path.ts';
import { EtcdClusterError } from './etcd-cluster-error.ts';

const LIMIT_MS = 10_000;

/**
 * Finds the program `etcd` and its version.
 *
 * Returns the version of etcd, for example `3.4.23`. @throws EtcdClusterError `no-etcd`
 */
export async function etcdVersion(): Promise<string> {
  const options = { signal: AbortSignal.timeout(LIMIT_MS), env: etcdEnvironment() };
  const { code, error, stdout } = await runToEnd('etcd', ['--version'], options);
  const version = /etcd Version: (\S+)/.exec(stdout)?.[1];
  if (code !== 0 || version === undefined) throw new EtcdClusterError('no-etcd', missing(error));
  return version;
}

/** Returns whether this version supports `--unsafe-no-fsync`. */
export function canSkipSync(version: string): boolean {
  const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number);
  return major > 3 || (major === 3 && (minor > 4 || (minor === 4 && patch >= 23)));
}

const missing = (error: Error | null): string => {
  const isAbsent = isMissingProgram('etcd', error);
  const why = isAbsent ? 'there is no program etcd on this machine' : 'the program etcd cannot be run';
  return `${why}: install it (Debian: apt-get install etcd-server) and try again`;
};

/**
 * Environment of etcd. It contains no other variables of this process, because etcd reads options from variables, and Go's HTTP client reads
 * its proxies from them.
 */
export function etcdEnvironment(proxy?: string): NodeJS.ProcessEnv {
  const { PATH, HOME, TMPDIR } = process.env;
  const proxies = proxy === undefined ? {} : { HTTP_PROXY: proxy, http_proxy: proxy };
  return {
    // A member runs in another working directory, where a relative folder would lead to another program.
    ...(PATH === undefined
      ? {}
      : {
          PATH: PATH.split(delimiter)
            .map(folder => resolve(folder))
            .join(delimiter),
        }),
    ...(HOME === undefined ? {} : { HOME }),
    ...(TMPDIR === undefined ? {} : { TMPDIR }),
    ...proxies,
  };
}
