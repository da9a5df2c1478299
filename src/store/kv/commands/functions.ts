/**
 * The FUNCTION command. Replies and errors are those of Redis 7.0.15.
 *
 * @module
 */
import type { Context } from '../execution/command.ts';
import { unknownSubcommand, wrongArity } from '../replies/error-replies.ts';
import { error, OK, type Reply } from '../replies/reply.ts';
import { dumpLibraries, restoreLibraries } from './scripting/dump-libraries.ts';
import { addLibrary, type Library, librariesOf } from './scripting/function-libraries.ts';

const NONE_RUNS = error('NOTBUSY No scripts in execution right now.');

const HELP: readonly Reply[] = [
  'FUNCTION <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'LOAD [REPLACE] <FUNCTION CODE>',
  '    Create a new library with the given library name and code.',
  'DELETE <LIBRARY NAME>',
  '    Delete the given library.',
  'LIST [LIBRARYNAME PATTERN] [WITHCODE]',
  '    Return general information on all the libraries.',
  'STATS',
  '    Return the number of libraries and functions.',
  'KILL',
  '    Functions end by themselves, at their limits.',
  'FLUSH [ASYNC|SYNC]',
  '    Delete all the libraries.',
  'DUMP',
  '    Return a serialized payload representing the current libraries, can be restored using FUNCTION RESTORE command',
  'RESTORE <PAYLOAD> [FLUSH|APPEND|REPLACE]',
  '    Restore the libraries represented by the given payload.',
  'HELP',
  '    Prints this help.',
].map(text => ({ kind: 'simple', text }));

const tooManyWords = (subcommand: string): Reply =>
  error(`ERR unknown subcommand or wrong number of arguments for '${subcommand}'. Try FUNCTION HELP.`);

export function functionCommand(context: Context, [subcommand = '', ...args]: readonly string[]): Reply {
  const verb = subcommand.toLowerCase();
  const count = args.length;
  context.save(context.scripts);
  const refuse = (): Reply => wrongArity(`function|${verb}`);
  switch (verb) {
    case 'load':
      return count === 0 ? refuse() : load(context, args);
    case 'delete':
      if (count !== 1) return refuse();
      return context.scripts.deleteLibrary(args[0] ?? '') ? OK : error('ERR Library not found');
    case 'flush':
      if (count > 1) return tooManyWords(subcommand);
      if (!/^(?:a?sync)?$/i.test(args[0] ?? '')) {
        return error('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
      }
      context.scripts.clearLibraries();
      context.scriptHome.forgetLibraries();
      return OK;
    case 'list':
      return list(context, args);
    case 'stats':
      return count === 0 ? stats(context) : refuse();
    case 'kill':
      return count === 0 ? NONE_RUNS : refuse();
    case 'dump':
      return count === 0 ? dumpLibraries(context) : refuse();
    case 'restore':
      if (count > 2) return tooManyWords(subcommand);
      return count === 0 ? refuse() : restoreLibraries(context, args[0] ?? '', args[1] ?? 'append');
    case 'help':
      return count === 0 ? HELP : refuse();
    default:
      return unknownSubcommand('function', subcommand);
  }
}

function load(context: Context, args: readonly string[]): Reply {
  const options = args.slice(0, -1);
  const unknown = options.find(option => !/^replace$/i.test(option));
  if (unknown !== undefined) return error(`ERR Unknown option given: ${unknown}`);
  const library = addLibrary(context, args.at(-1) ?? '', options.length > 0);
  return 'kind' in library ? library : library.name;
}

function list(context: Context, args: readonly string[]): Reply {
  let withCode = false;
  let pattern: string | null = null;
  for (let at = 0; at < args.length; at++) {
    const option = args[at] ?? '';
    if (!withCode && /^withcode$/i.test(option)) withCode = true;
    else if (pattern === null && /^libraryname$/i.test(option)) {
      pattern = args[++at] ?? null;
      if (pattern === null) return error('ERR library name argument was not given');
    } else return error(`ERR Unknown argument ${option}`);
  }
  const glob = context.glob((pattern ?? '*').toLowerCase());
  const libraries = librariesOf(context);
  if ('kind' in libraries) return libraries;
  const found = libraries.filter(({ name }) => glob.matches(name.toLowerCase()));
  return glob.refusal ?? found.map(library => described(library, withCode));
}

function described({ name, text, functions }: Library, withCode: boolean): Reply {
  const items: Reply[] = ['library_name', name, 'engine', 'LUA', 'functions'];
  items.push(
    functions.map(each => ({
      kind: 'map',
      items: [
        'name',
        each.name,
        'description',
        each.description,
        'flags',
        { kind: 'set', items: each.flags.map(flag => ({ kind: 'simple', text: flag })) },
      ],
    })),
  );
  if (withCode) items.push('library_code', text);
  return { kind: 'map', items };
}

function stats(context: Context): Reply {
  const libraries = librariesOf(context);
  if ('kind' in libraries) return libraries;
  const functions = libraries.reduce((sum, library) => sum + library.functions.length, 0);
  const engine: Reply = {
    kind: 'map',
    items: ['libraries_count', libraries.length, 'functions_count', functions],
  };
  const engines: Reply = { kind: 'map', items: ['LUA', engine] };
  return { kind: 'map', items: ['running_script', null, 'engines', engines] };
}
