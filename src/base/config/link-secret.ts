/**
 * Reads the secret with which the servers of a cluster authenticate each other. It comes from the environment or a file, never from the command line.
 *
 * @module
 */
import type { ClusterConfig } from './cluster-config.js';
import { readAcceptedSecrets, readPassword } from './users.js';

const LINK_SECRET_VARIABLE = 'RAFTKV_LINK_SECRET';

/**
 * Returns `RAFTKV_LINK_SECRET`, or else the first line of the file named by `RAFTKV_LINK_SECRET_FILE` or by `link_secret_file` in the config. Returns
 * null if there is no secret.
 *
 * A comment on the first line is the secret too, because hosts of 0.14.0 use that line.
 *
 * @throws ConfigError
 */
export function loadLinkSecret(
  config: Pick<ClusterConfig, 'linkSecretFile'>,
  environment: NodeJS.ProcessEnv,
  warn: (text: string) => void = () => undefined,
): string | null {
  const given = environment[LINK_SECRET_VARIABLE];
  if (given !== undefined && given !== '') return given;
  const file = environment.RAFTKV_LINK_SECRET_FILE || config.linkSecretFile;
  const secret = readPassword(file);
  if (secret?.trimStart().startsWith('#') === true) {
    warn(
      `${file}:1: this line looks like a comment, but it is the link secret; if it is a comment, delete it on all hosts and restart them together`,
    );
  }
  return secret;
}

/** Returns the other secrets that this host accepts while the secret is being changed: the lines `accept: SECRET` of its file. @throws ConfigError */
export function loadAcceptedLinkSecrets(
  config: Pick<ClusterConfig, 'linkSecretFile'>,
  environment: NodeJS.ProcessEnv,
): readonly string[] {
  if (environment[LINK_SECRET_VARIABLE]) return [];
  return readAcceptedSecrets(environment.RAFTKV_LINK_SECRET_FILE || config.linkSecretFile);
}
