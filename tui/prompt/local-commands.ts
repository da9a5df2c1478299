/**
 * Commands that the terminal program executes itself. All other commands are sent to the cluster.
 *
 * @module
 */

import { shippedScripts } from '../../src/base/config/shipped-scripts.ts';
import { SCENE_NAMES } from '../../src/explain/tour/scenes.ts';
import type { LocalCommand } from '../state/local-command.ts';
import { THEME_CHOICES } from '../state/look.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import { argumentWords } from './argument-words.ts';
import { parseTest, TEST_EXPERIMENTS, TEST_OPTIONS } from './test-command.ts';

export type LocalParse =
  | { readonly kind: 'local'; readonly command: LocalCommand }
  | { readonly kind: 'invalid'; readonly text: string; readonly reason: string };

interface LocalSpec {
  readonly name: string;
  readonly form: string;
  readonly summary: string;
  /** Words for the completion after the name. */
  readonly words: readonly string[];
  /** Returns null if the arguments are invalid. Absent for a test, which is sent like a command of the cluster. */
  readonly parse?: (rest: string) => LocalCommand | null;
}

/** Names of the scripts that are shipped with the program. */
const SCRIPT_NAMES: readonly string[] = shippedScripts().map(({ name }) => name);

const MAX_LOAD = 5_000;
const DEFAULT_LOAD = 200;

function bare(command: LocalCommand): (rest: string) => LocalCommand | null {
  return rest => (rest === '' ? command : null);
}

function parseLoad(rest: string): LocalCommand | null {
  if (rest === 'off' || rest === '0') return { kind: 'load', rate: null };
  const rate = rest === '' ? DEFAULT_LOAD : Number(rest);
  return Number.isInteger(rate) && rate >= 1 && rate <= MAX_LOAD ? { kind: 'load', rate } : null;
}

function parseTour(rest: string): LocalCommand | null {
  if (rest === 'off') return { kind: 'tour-stop' };
  return rest === '' ? { kind: 'tour', scene: null } : null;
}

function parseMessages(rest: string): LocalCommand | null {
  const [, from, to] = /^(\d{1,3})\s+(\d{1,3})$/.exec(rest) ?? [];
  if (from === undefined || to === undefined) return null;
  return { kind: 'messages', link: { from: Number(from), to: Number(to) } };
}

function parseTheme(rest: string): LocalCommand | null {
  const choice = THEME_CHOICES.find(name => name === rest);
  return choice === undefined ? null : { kind: 'theme', choice };
}

function parseCancel(rest: string): LocalCommand | null {
  if (rest === '' || rest === 'all') return { kind: 'cancel', which: rest === '' ? 'newest' : 'all' };
  return /^[1-9]\d*$/.test(rest) ? { kind: 'cancel', which: Number(rest) } : null;
}

const LOCAL_COMMANDS: readonly LocalSpec[] = [
  {
    name: 'test',
    form: '[EXPERIMENT] [--seconds N]',
    summary: 'Tests this cluster with one client, under its current faults.',
    words: [...TEST_EXPERIMENTS.test, ...Object.keys(TEST_OPTIONS)],
  },
  {
    name: 'concurrent-test',
    form: '[static|dynamic] [--seconds N]',
    summary: 'The same with twenty clients.',
    words: [...TEST_EXPERIMENTS['concurrent-test'], ...Object.keys(TEST_OPTIONS)],
  },
  {
    name: 'jobs',
    form: '',
    summary: 'Lists the running commands.',
    words: [],
    parse: bare({ kind: 'jobs' }),
  },
  {
    name: 'cancel',
    form: '[NUMBER|all]',
    summary: 'Cancels a job; default: the newest.',
    words: ['all'],
    parse: parseCancel,
  },
  {
    name: 'tour',
    form: '[off]',
    summary: `A guided tour: ${SCENE_NAMES.length} scenes, each on five new nodes.`,
    words: ['off'],
    parse: parseTour,
  },
  {
    name: 'scene',
    form: 'NAME',
    summary: 'Plays one scene of the tour.',
    words: SCENE_NAMES,
    parse: rest => (SCENE_NAMES.includes(rest) ? { kind: 'tour', scene: rest } : null),
  },
  {
    name: 'load',
    form: '[RATE|off]',
    summary: 'Runs RATE operations a second, and checks that they are linearizable.',
    words: ['200', 'off'],
    parse: parseLoad,
  },
  {
    name: 'run',
    form: 'FILE|NAME',
    summary: 'Runs FILE on this cluster, or the example NAME on a new one.',
    words: SCRIPT_NAMES,
    parse: rest => (rest === '' ? null : { kind: 'run', path: rest }),
  },
  {
    name: 'watch',
    form: '[KEY]',
    summary: 'Shows a key on all replicas side by side.',
    words: [],
    parse: rest => ({ kind: 'watch', key: rest === '' ? null : rest }),
  },
  {
    name: 'browse',
    form: '[PREFIX]',
    summary: 'Lists only keys that begin with PREFIX.',
    words: [],
    parse: rest => ({ kind: 'browse', prefix: rest }),
  },
  {
    name: 'database',
    form: 'NUMBER',
    summary: 'Lists the keys of another database.',
    words: [],
    parse: rest => (/^\d{1,2}$/.test(rest) ? { kind: 'database', database: Number(rest) } : null),
  },
  {
    name: 'messages',
    form: 'FROM TO',
    summary: 'Shows the last messages between two nodes.',
    words: [],
    parse: parseMessages,
  },
  {
    name: 'goto',
    form: 'SECONDS',
    summary: 'Goes to this time in a recording.',
    words: [],
    parse: rest =>
      /^\d+(\.\d+)?s?$/.test(rest) ? { kind: 'goto', atMs: Number.parseFloat(rest) * 1000 } : null,
  },
  {
    name: 'theme',
    form: 'NAME',
    summary: 'Changes the colours. auto: matches the terminal.',
    words: THEME_CHOICES,
    parse: parseTheme,
  },
  {
    name: 'keys',
    form: '',
    summary: 'Lists the keystrokes. With a pattern, it is the Redis command.',
    words: [],
    parse: bare({ kind: 'keys' }),
  },
  { name: 'quit', form: '', summary: 'Ends the program.', words: [], parse: bare({ kind: 'quit' }) },
];

export const LOCAL_HELP: readonly { readonly usage: string; readonly summary: string }[] = LOCAL_COMMANDS.map(
  ({ name, form, summary }) => ({ usage: `${name} ${form}`.trimEnd(), summary }),
);

export const LOCAL_NAMES: readonly string[] = LOCAL_COMMANDS.map(({ name }) => name);

const QUIT_WORDS: readonly string[] = ['q', 'q!', 'exit'];

function specOf(line: string): { readonly spec: LocalSpec; readonly rest: string } | null {
  const [, name = '', rest = ''] = /^(\S+)\s*(.*)$/s.exec(line.trim()) ?? [];
  const spec = LOCAL_COMMANDS.find(one => one.name === name);
  return spec === undefined ? null : { spec, rest };
}

/** Returns null if the line is not a local command. */
export function parseLocal(line: string): LocalParse | null {
  if (QUIT_WORDS.includes(line.trim())) return { kind: 'local', command: { kind: 'quit' } };
  const found = specOf(line);
  if (found === null) return null;
  const { spec, rest } = found;
  if (spec.parse === undefined) return null;
  const command = spec.parse(rest);
  if (command !== null) return { kind: 'local', command };
  // With a pattern, this is the Redis command.
  if (spec.name === 'keys') return null;
  const isChoice = spec.name === 'scene' || spec.name === 'theme';
  const of = isChoice ? `: ${spec.words.join(', ')}` : '';
  const reason = `expected ${`${spec.name} ${spec.form}`.trim()}${of}`;
  return { kind: 'invalid', text: `Invalid operation: ${reason}`, reason };
}

/** Adds the local commands to the command language of the cluster. */
export function withLocalCommands(language: CommandLanguage): CommandLanguage {
  return {
    commands: [
      ...language.commands,
      ...LOCAL_HELP.map(({ usage, summary }) => ({ group: 'terminal', usage, summary })),
    ],
    complete: (line, cursor, nodes, messages, keys = []) => {
      const before = line.slice(0, cursor);
      const found = /\s/.test(before.trimStart()) ? specOf(before) : null;
      const start = before.search(/\S*$/);
      const typed = before.slice(start);
      const outside = argumentWords(before.slice(0, start), typed, keys);
      if (found !== null)
        return { start, words: [...found.spec.words.filter(word => word.startsWith(typed)), ...outside] };
      const theirs = language.complete(line, cursor, nodes, messages);
      if (outside.length > 0) return { start, words: [...new Set([...theirs.words, ...outside])] };
      if (before.trim() !== typed) return theirs;
      const names = LOCAL_NAMES.filter(name => name.startsWith(typed));
      const words = [...new Set([...theirs.words, ...names])];
      return { start: theirs.words.length > 0 ? theirs.start : start, words };
    },
    hint: (line, nodes, messages) => {
      const found = specOf(line);
      if (found === null || (parseLocal(line) ?? parseTest(line)) === null)
        return language.hint(line, nodes, messages);
      const { name, form, summary, words } = found.spec;
      const isPartial = found.rest === '' || words.some(word => word.startsWith(found.rest));
      const isError = !isPartial && found.spec.parse?.(found.rest) === null;
      return { usage: `${name} ${form}`.trimEnd(), summary, isError };
    },
  };
}
