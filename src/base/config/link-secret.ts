/**
 * Reads the secret with which the servers of a cluster authenticate each other. It comes from the environment or a file, never from the command line.
 *
 * @module
 */
import { addSecret } from '../text/secrets.ts';
import type { ClusterConfig } from './cluster-config.ts';
import { ConfigError } from './config-error.ts';
import { isComment, linesOf, readAcceptedSecrets } from './users.ts';

const LINK_SECRET_VARIABLE = 'RAFTKV_LINK_SECRET';

const IS_COMMENT = 'expected the link secret, found a comment; leave only the secret in this file';

const LIKE_COMMENT = 'this line looks like a comment, but it is the link secret';

type LinkConfig = Pick<ClusterConfig, 'linkSecretFile'>;

/** Empty if the secret comes from no file. */
const fileOf = (config: LinkConfig, environment: NodeJS.ProcessEnv): string =>
  environment[LINK_SECRET_VARIABLE] ? '' : environment.RAFTKV_LINK_SECRET_FILE || config.linkSecretFile;

/** Names the file or variable of the secret, for a message. */
export const linkSecretSource = (config: LinkConfig, environment: NodeJS.ProcessEnv): string =>
  fileOf(config, environment) || LINK_SECRET_VARIABLE;

/**
 * Returns `RAFTKV_LINK_SECRET`, or else the first line of the file named by `RAFTKV_LINK_SECRET_FILE` or by `link_secret_file` in the config. Returns
 * null if there is no secret.
 *
 * @throws ConfigError
 */
export function loadLinkSecret(
  config: LinkConfig,
  environment: NodeJS.ProcessEnv,
  warn: (text: string) => void = () => undefined,
): string | null {
  const file = fileOf(config, environment);
  if (file === '') return environment[LINK_SECRET_VARIABLE] || null;
  const [first = '', ...below] = linesOf(file);
  if (isComment(first.trimEnd(), below)) throw new ConfigError('bad-config', file, 1, IS_COMMENT);
  if (first.trimStart().startsWith('#')) warn(`${file}:1: ${LIKE_COMMENT}`);
  return addSecret(first.trimEnd());
}

/** Returns the other secrets that this host accepts while the secret is being changed: the lines `accept: SECRET` of its file. @throws ConfigError */
export const loadAcceptedLinkSecrets = (
  config: LinkConfig,
  environment: NodeJS.ProcessEnv,
): readonly string[] => readAcceptedSecrets(fileOf(config, environment));
