/**
 * Finds and reads config and matrix files.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeFileKind, kindOfFile } from '../text/file-kind.ts';
import { fromHome } from '../text/home-path.ts';
import { isStandardInput, nameOfFile, readText } from '../text/read-text.ts';
import { TextError } from '../text/text-error.ts';
import { type ClusterConfig, DEFAULT_CONFIG, nodeCountOf, withNodeCount } from './cluster-config.ts';
import { ConfigError } from './config-error.ts';
import { type MatrixRows, parseMatrix } from './matrix-file.ts';
import { parseConfig } from './parse-config.ts';

export interface LoadConfigOptions {
  /** The file to read. Default: `config.txt` in the current folder, or else the one shipped with the package. */
  readonly path?: string | undefined;
  /** Overrides the number of nodes in the file. */
  readonly nodes?: number | undefined;
  /** Called with an explanation if the parser had to interpret an unusual value. */
  readonly remark?: ((text: string) => void) | undefined;
}

export interface LoadedConfig {
  readonly config: ClusterConfig;
  /** Absolute path of the file. */
  readonly file: string;
  /** Whether the file itself decides the number of nodes. */
  readonly setsNodes?: boolean;
}

/** Returns the path of a file in the package. */
export const shippedFile = (name: string): string =>
  join(fileURLToPath(new URL('../../..', import.meta.url)), name);

/** Returns the absolute path of a file. Standard input has none and is returned unchanged. */
const placeOf = (path: string): string => (isStandardInput(path) ? path : resolve(fromHome(path)));

const firstExisting = (name: string): string => (existsSync(name) ? resolve(name) : shippedFile(name));

/** @param shown name of the file in messages */
const readFile = (file: string, shown = file): string => {
  try {
    return readText(file);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new ConfigError('file-unreadable', nameOfFile(shown), error.line, error.problem);
  }
};

export const FILE_FIELDS = [
  'passwordFile',
  'usersFile',
  'sentinelPasswordFile',
  'tlsCertFile',
  'tlsKeyFile',
  'tlsCaFile',
  'linkSecretFile',
  'linkTlsCertFile',
  'linkTlsKeyFile',
  'linkTlsCaFile',
] as const;

/** Resolves file names in the config relative to the folder of the config, not the current folder. */
const besideFile = (config: ClusterConfig, folder: string): ClusterConfig => {
  const named = FILE_FIELDS.filter(field => config[field]);
  const found = named.map(field => [field, resolve(folder, fromHome(config[field] ?? ''))] as const);
  return { ...config, ...Object.fromEntries(found) };
};

/** @throws ConfigError if the file is missing or invalid */
export const loadConfig = (options: LoadConfigOptions = {}): LoadedConfig => {
  const file = options.path === undefined ? firstExisting('config.txt') : placeOf(options.path);
  const shown = nameOfFile(options.path ?? file);
  const text = readFile(file);
  const config = besideFile(parseConfig(text, shown, DEFAULT_CONFIG, options.remark), dirname(file));
  // A number that does not follow the default stands in the file.
  const { nodesPerServer } = parseConfig(text, shown, { ...DEFAULT_CONFIG, nodesPerServer: 1 });
  const setsNodes = nodesPerServer === config.nodesPerServer || config.servers.length > 1;
  if (options.nodes === undefined) return { config, file, setsNodes };
  try {
    return { config: withNodeCount(config, options.nodes), file };
  } catch (error) {
    throw new ConfigError('bad-config', file, 0, error instanceof Error ? error.message : '');
  }
};

/** @throws ConfigError if the file is missing or invalid, or if its size does not match the cluster */
export const loadMatrix = (path: string, nodes?: number | ClusterConfig): MatrixRows => {
  const size = typeof nodes === 'object' ? nodeCountOf(nodes) : nodes;
  const text = readFile(placeOf(path));
  const kind = kindOfFile(text);
  if (kind !== null) throw new ConfigError('bad-matrix', nameOfFile(path), 0, describeFileKind(kind));
  return parseMatrix(text, nameOfFile(path), size);
};
