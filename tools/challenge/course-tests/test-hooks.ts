/**
 * Inserts the calls into `course/go/0tests` into copies of the Raft and of the course's tester. Each line keeps its number.
 *
 * @module
 */
import { MODULE } from '../course/go-module.ts';
import { codeOf } from '../course/go-source.ts';
import { watchedSource, withImport } from '../course/watched-source.ts';

const CALL =
  /func \((\w+) \*ClientEnd\) Call\((\w+) string, (\w+) (?:interface\{\}|any), (\w+) (?:interface\{\}|any)\) bool \{/;
const REQUEST_TYPE = 'type reqMsg struct {';
const REQUEST = /\breq := reqMsg\{\}/;
const HANDLER = /\bfunction\.Call\(/;

/** The beginning of a statement that takes a lock, or that sends on a channel. */
const MEETING =
  /(?<=^|\{)[ \t]*(?![ \t]|(?:case|chan)\b)(?=[\w.[\]]+(?:(\.R?Lock\(\))|[ \t]*<-(?![ \t]*chan\b)))/gm;

const withPauses = (source: string): string =>
  [...codeOf(source).matchAll(MEETING)].reduceRight(
    (text, { index, 1: lock }) =>
      `${text.slice(0, index)}raftkv.Before${lock ? 'Lock' : 'Send'}();${text.slice(index)}`,
    source,
  );

/** The head of the Raft's `Make`, with the names of its four parameters. */
const MAKE = /^func\s+Make\s*\(\s*(\w+) [^,]*ClientEnd,\s*(\w+)\s[^,]+,\s*(\w+)\s[^,]+,\s*(\w+)\s[^{]+\{/m;

function withStartedHook(source: string): string {
  const head = MAKE.exec(codeOf(source));
  if (head === null) return source;
  const parameters = head.slice(1).map(name => (name === '_' ? 'nil' : name));
  const end = head.index + head[0].length;
  return `${source.slice(0, end)} raftkv.Started(${parameters.join(', ')});${source.slice(end)}`;
}

function withCommonHooks(source: string): string {
  // With several threads, the fake clock can hang.
  const text = source.replace(/\bruntime\.GOMAXPROCS\(\w+\)/g, 'runtime.GOMAXPROCS(1)');
  return /\braftkv\.[A-Z]/.test(codeOf(text)) ? withImport(text, 'raftkv', `${MODULE}/0tests`) : text;
}

export const withRaftHooks = (source: string): string =>
  watchedSource(withCommonHooks(withStartedHook(withPauses(source))), MODULE);

/** Returns whether the file has the method of `labrpc` through which all RPCs pass. */
export const hooksCalls = (source: string): boolean => CALL.test(source);

function withNetworkHooks(source: string): string {
  const text = source.replace(
    CALL,
    '$& return raftkv.Send($1, $2, $3, $4, func(c *raftkv.Call) bool { return $1.raftkvCall(c, $2, $3, $4) }) }; ' +
      'func ($1 *ClientEnd) raftkvCall(raftkvCall *raftkv.Call, $2 string, $3, $4 interface{}) bool {',
  );
  const canFollowRequests = REQUEST.test(text) && HANDLER.test(text) && text.includes(REQUEST_TYPE);
  if (!canFollowRequests) return text;
  return (
    text
      .replace(REQUEST_TYPE, '$& raftkv *raftkv.Call;')
      .replace(REQUEST, '$&; req.raftkv = raftkvCall')
      .replace(HANDLER, 'req.raftkv.Handle(function, ')
      // Since 2026, a request passes a second server, that of the node's process.
      .replace('.dispatchf(req.svcMeth,', '.dispatchf(req.raftkv.Forward(req.svcMeth),')
      .replace(/\breqMsg\{(?=endname: clnt,)/, '$&raftkv: raftkv.Forwarded(), ')
  );
}

const SAVE = /func \((\w+) \*Persister\) Save(?:StateAndSnapshot)?\(\w+(?: \[\]byte)?, (\w+) \[\]byte\) \{/g;

const withSaveHooks = (source: string): string =>
  source.includes(') SnapshotSize() int')
    ? source.replace(SAVE, '$& raftkv.Saves($1.SnapshotSize(), $2);')
    : source;

export function withTesterHooks(source: string): string {
  const text = withSaveHooks(source)
    .replace(/^(\s*\w+, \w+, \w+ :?= )(\S+\.Start)\((\w+)\)(?=\r?$)/gm, '$1raftkv.Start($2, $3)')
    .replace(/\*Network\) DeleteServer\((\w+) [^)]*\) \{/, '$& raftkv.Crash($1);')
    .replace('for atomic.LoadInt32(&stop) == 0 {', '$& raftkv.PaceClient();')
    .replace(/\bfor (\w+) := range applyCh \{/g, 'raftkv.Listens(); $& raftkv.Applied(applyCh, $1);');
  return withCommonHooks(hooksCalls(text) ? withNetworkHooks(text) : text);
}
