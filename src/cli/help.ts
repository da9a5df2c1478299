/**
 * The help texts: a first page that fits one screen, the list of all commands, and the examples and common options of each command.
 *
 * @module
 */
import { type Command, Help, type Option } from 'commander';

/** Fits 24 rows of 80 columns, together with the shell's prompt. */
export const FIRST_HELP = `Usage: raftkv COMMAND [options]

A key/value store on Raft that you can watch, break and test.

Run a cluster, break it, and check it:
  serve            Start a cluster          raftkv serve config.txt
  status           Show the nodes           raftkv status
  client           Read and write keys      raftkv client put 3 2
  chaos            Inject a fault           raftkv chaos kill leader
  test             Test with one client     raftkv test static
  concurrent-test  Test with many clients   raftkv concurrent-test dynamic
  deploy           Start servers over ssh   raftkv deploy config.txt
  run              Run a chaos script       raftkv run examples/ring.chaos

Learn Raft, or test your own code:
  lab              Raft in a browser tab    raftkv lab --open
  try              Test code using Redis    raftkv try -- npm test
  challenge        Test your own Raft       raftkv challenge raft --node ./raft

raftkv-tui             opens the terminal UI
raftkv COMMAND -h      shows examples and common options; --help shows all
raftkv help all        lists all commands
raftkv --version       prints the version; --verbose adds stack traces to errors
`;

interface Introduction {
  /** Arguments after the command's name. */
  readonly examples: readonly string[];
  /** Long flags, separated by spaces. Absent if the command has few options. */
  readonly common?: string;
  /** For `-h`: a summary of the operations that `--help` lists. */
  readonly operations?: string;
  /** For `-h`: shorter descriptions of some common options. */
  readonly brief?: Readonly<Record<string, string>>;
}

const TEST_INTRODUCTION: Introduction = {
  examples: [
    'static --seconds 5',
    'dynamic --report report',
    'static --config config.txt',
    'static --vary loss=0,0.2,0.4 --simulated',
  ],
  common: '--seconds --clients --nodes --config --target --vary --seed --report',
  brief: {
    '--seconds': 'duration of the load',
    '--nodes': 'number of nodes in the new cluster',
    '--config': 'test the running cluster of this config file',
    '--target': 'test another server, such as redis://HOST:PORT',
    '--vary': 'run a series that compares values, such as loss=0,0.2',
    '--report': 'write report.html, summary.json and the history there',
  },
};

export const INTRODUCTIONS: Readonly<Record<string, Introduction>> = {
  serve: {
    examples: ['config.txt --matrix matrix', '--nodes 3 --memory --port 6379'],
    common: '--nodes --port --data --memory --matrix --host --join',
  },
  client: {
    examples: ['config.txt put 3 2', 'get 3', 'debug all'],
    common: '--port --connect --json',
    operations:
      'Operations: get KEY, put KEY VALUE, del KEY, cas KEY OLD NEW, incr KEY, scan [PREFIX], debug VARIABLE, partition COUNT, or a Redis command.',
  },
  chaos: {
    examples: [
      'config.txt upload matrix',
      'edit 3 4 0.6',
      'kill leader',
      'revive all',
      'partition minority',
      'heal',
    ],
  },
  status: { examples: ['--watch', '--connect localhost:5001 --json'], common: '--watch --connect --json' },
  hosts: { examples: ['config.txt', 'add 10.0.0.4', 'remove 10.0.0.2', 'replace 10.0.0.3 10.0.0.6'] },
  deploy: {
    examples: ['config.txt --dry-run', 'config.txt --user ubuntu --identity key.pem'],
    common: '--user --identity --dry-run --status --logs --stop',
  },
  try: {
    examples: ['-- npm test', '--bail -- node worker.mjs', '--report report -- pytest'],
    common: '--bail --test --faults --report --accept-all --stop-after',
    brief: {
      '--faults': 'kinds of fault, such as reply,outage or all',
      '--report': 'write report.html, summary.json and junit.xml there',
      '--accept-all': 'accept all findings; later runs fail only on new ones',
    },
  },
  run: {
    examples: ['examples/leader-kill.chaos', 'examples --simulated --quiet'],
    common: '--seed --simulated --shrink --html --quiet',
  },
  replay: { examples: ['trace.jsonl', 'trace.jsonl --html replay.html'] },
  lab: { examples: ['--open', '--out lab.html', '--seed 12 --open'], common: '--open --out' },
  sim: {
    examples: ['--seeds 100', '--seed 12 --mutant ack-before-sync --shrink'],
    common: '--seeds --seed --faults --mutant --shrink',
  },
  check: { examples: ['history.jsonl'] },
  test: TEST_INTRODUCTION,
  'concurrent-test': TEST_INTRODUCTION,
  challenge: {
    examples: ['1 --node ./echo', 'raft --node ./raft --report report'],
    common: '--node --seed --report --level --scene',
  },
  grade: {
    examples: ['hand-ins --challenge raft --report grades'],
    common: '--challenge --run --build --report',
  },
  bench: { examples: ['failover'] },
  inspect: { examples: ['raftkv-data'] },
  repair: { examples: ['raftkv-data 2', 'raftkv-data 2 --yes'] },
  readdress: { examples: ['raftkv-data 10.0.0.1=10.0.1.1'] },
  backup: {
    examples: ['store.backup', 'store.backup --data raftkv-data'],
    common: '--config --connect --data',
  },
  restore: { examples: ['store.backup --data new-data', 'dump.rdb --data new-data --nodes 3'] },
  undo: {
    examples: [
      '4953.7 --data raftkv-data',
      '4953.7 --data raftkv-data --apply',
      "--match 'price:*' --since 14:00 --until 14:05 --data raftkv-data",
    ],
    common: '--data --match --since --until --apply --keep-newer --overwrite',
  },
  'restore-keys': { examples: ['FILE'] },
  migrate: {
    examples: [
      'redis://localhost:6379 redis://localhost:5001',
      "store.backup redis://localhost:5001 --match 'user:*'",
    ],
    common: '--match --overwrite --checkpoint',
  },
};

const plain = new Help();

const examplesText = (command: Command, examples: readonly string[]): string =>
  ['Examples:', ...examples.map(example => `  raftkv ${command.name()} ${example}`)].join('\n');

/** Every command has `--help` and `--verbose`. */
const isOwnOption = ({ long }: Option): boolean => long !== '--help' && long !== '--verbose';

/** Makes the help of a command begin with its examples and its common options. */
export function introduced(command: Command, { examples, common = '' }: Introduction): Command {
  const flags = common.split(' ');
  const isCommon = ({ long }: Option): boolean => flags.includes(long ?? '');
  return command.configureHelp({
    commandDescription: () => `${command.description()}\n\n${examplesText(command, examples)}`,
    groupItems<Item extends Command | Option>(all: Item[], visible: Item[], groupOf: (item: Item) => string) {
      const first = visible.filter(item => 'flags' in item && isCommon(item));
      if (first.length === 0) return plain.groupItems(all, visible, groupOf);
      return new Map([
        ['Common options:', first],
        ['More options:', visible.filter(item => !first.includes(item))],
      ]);
    },
  });
}

const firstSentence = (text: string): string => text.split(/(?<=\.)\s|\n/, 1)[0] ?? '';

/** Returns every command with its first sentence, below the headings of the groups. */
export function allCommandsHelp(program: Command): string {
  const help = Object.assign(new Help(), {
    visibleCommands: () => [...program.commands],
    subcommandTerm: (command: Command) => command.name(),
    subcommandDescription: (command: Command) => firstSentence(command.description()),
  });
  help.prepareContext({ helpWidth: process.stdout.columns });
  return help.formatHelp(program, help);
}

/** Returns the help of `-h`: the examples and the common options, on one screen of 80×24. */
export function shortHelp(command: Command, helpWidth: number | undefined): string {
  const { examples = [], common, operations, brief = {} } = INTRODUCTIONS[command.name()] ?? {};
  const options = common?.split(' ').flatMap(flag => command.options.filter(({ long }) => long === flag));
  const help = Object.assign(new Help(), {
    commandDescription: () =>
      [firstSentence(command.description()), examplesText(command, examples), operations ?? []]
        .flat()
        .join('\n\n'),
    optionDescription: (option: Option) => brief[option.long ?? ''] ?? plain.optionDescription(option),
    visibleArguments: () => [],
    visibleCommands: () => [],
    visibleOptions: () => options ?? plain.visibleOptions(command).filter(isOwnOption),
  });
  help.prepareContext({ helpWidth: helpWidth ?? 80 });
  const text = help.formatHelp(command, help).replace(/^Options:$/m, 'Common options:');
  return `${text}\nThe complete help: raftkv ${command.name()} --help\n`;
}
