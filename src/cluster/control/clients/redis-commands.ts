/**
 * Names of the Redis commands that clients can send to this store, so that a fault that waits for a command rejects a typo.
 *
 * @module
 */
import {
  COMMANDS_WITH_SUBCOMMANDS,
  GATEWAY_COMMANDS,
  READ_COMMANDS,
  WRITE_COMMANDS,
} from '../../../base/command-names.ts';

/** Commands that faults never affect: `CHAOS` removes faults, and `QUIT` closes the connection. */
const WITHOUT_FAULTS: ReadonlySet<string> = new Set(['chaos', 'quit']);

export const REDIS_COMMANDS: readonly string[] = [...READ_COMMANDS, ...WRITE_COMMANDS, ...GATEWAY_COMMANDS]
  .filter(name => !WITHOUT_FAULTS.has(name))
  .sort();

const names: ReadonlySet<string> = new Set(REDIS_COMMANDS);
const families: ReadonlySet<string> = new Set(COMMANDS_WITH_SUBCOMMANDS);

/** Commands of Redis 8.8 that nodes do not have. A server behind the gateway (`--engine redis`) can have them. */
const OF_LATER_SERVERS: ReadonlySet<string> = new Set(
  (
    'arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan arseek arset ' +
    'hotkeys lolwut migrate vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim xcfgset xidmprecord xnack'
  ).split(' '),
);
/** Commands of modules, such as `json.set`. Only a server behind the gateway can have them. */
const OF_MODULE = /^[a-z]\w*\.\w[\w.-]*$/;

/** @param name in lower case */
export const isRedisCommand = (name: string): boolean =>
  names.has(name) || OF_LATER_SERVERS.has(name) || OF_MODULE.test(name);

export const hasSubcommands = (name: string): boolean => families.has(name);
