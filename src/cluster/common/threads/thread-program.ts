/**
 * Runs the program of a thread, which `scripts/bundle-threads.js` has bundled into one file.
 *
 * Compiling the program takes longer than all other steps of a thread's start. So the first thread that runs the
 * program saves the compiled code in a file next to it, and every later thread of any process loads this code. Some
 * functions are only compiled when they are called. A thread that has called more than the earlier ones adds these
 * functions to the file.
 *
 * @module
 */
import { isAscii } from 'node:buffer';
import { fsync, promises, readFileSync, statSync, utimesSync, writeFile } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { cachedDataVersionTag } from 'node:v8';
import { constants, Script } from 'node:vm';
import { threadId } from 'node:worker_threads';
import { crc32 } from 'node:zlib';
import { withDescriptor } from '../../../base/system/with-descriptor.ts';

/**
 * Times after which the compiled code is saved. At the first one, the thread has started, and the code for its start is
 * compiled. The later ones also include code that the first calls needed.
 */
const KEEP_AFTER_MS = [500, 1_500, 5_000] as const;
const LAST_STAGE = 2;
/** After the last stage, the code is saved again only if it has grown by this factor. */
const MIN_GROWTH = 1.02;
/** Leaders and followers run different code. A random delay lets any of them be the one that saves it. */
const MAX_JITTER_MS = 300;
/** Extension of the files with compiled code. These files only work on this machine and are not part of any package. */
const COMPILED = '.compiled';
/** The file ends with the stage (the index of the time in `KEEP_AFTER_MS`) and a checksum of everything before it. */
const STAGE_BYTES = 1;
const CHECKSUM_BYTES = 4;
/** Modules of Node.js that load slowly and that most threads never use. */
const LOADED_LATER: ReadonlySet<string> = new Set(['node:crypto', 'node:tls', 'node:fs/promises']);
/**
 * Only the owner may write to the file, because a user with write access could decide which code the threads of other
 * users run.
 */
const FILE_MODE = 0o644;

type Program = (
  exports: object,
  require: NodeJS.Require,
  module: { exports: object },
  own: { readonly url: string },
) => void;

/**
 * Runs the program `file` in `folder`. The name of the file must change whenever its content changes.
 *
 * @param thread kind of the thread. Threads of the same kind share their compiled code.
 */
export function runProgram(folder: string, file: string, thread: string): void {
  const path = join(folder, file);
  const { href } = pathToFileURL(path);
  const compiled = `${path}.${thread}.${cachedDataVersionTag()}${COMPILED}`;
  // For coverage, V8 needs code that was compiled with counters, and the saved code has none.
  const mayKeep = process.env.NODE_V8_COVERAGE === undefined;
  const kept = mayKeep ? readCompiled(compiled) : null;
  const script = new Script(textOf(readFileSync(path)), {
    filename: href,
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
    ...(kept === null ? {} : { cachedData: kept.data }),
  });
  const module = { exports: {} };
  (script.runInThisContext() as Program)(module.exports, requireFrom(path), module, { url: href });
  if (!mayKeep) return;
  const isRejected = script.cachedDataRejected === true;
  const keptStage = kept === null || isRejected ? -1 : kept.stage;
  const keepIfNew = (stage: number): void => {
    // Another thread of the cluster has usually saved this stage in the meantime.
    if (isRejected || stage > (readCompiled(compiled)?.stage ?? -1))
      void keep(() => script.createCachedData(), compiled, stage);
  };
  for (const [stage, afterMs] of KEEP_AFTER_MS.entries()) {
    if (stage > keptStage) setTimeout(keepIfNew, afterMs, stage).unref();
  }
  if (keptStage !== LAST_STAGE) return;
  const afterMs = KEEP_AFTER_MS[LAST_STAGE] + MAX_JITTER_MS * Math.random();
  setTimeout(keepIfGrown, afterMs, script, compiled).unref();
}

/**
 * The first run may have been an idle cluster, whose code lacks the path of a write. Serializing the code pauses the
 * thread, so only one thread of a process does it. That thread tells the others by touching the file.
 */
function keepIfGrown(script: Script, path: string): void {
  try {
    const { mtimeMs, size } = statSync(path);
    const now = new Date();
    if (mtimeMs > now.getTime() - 1000 * process.uptime()) return;
    utimesSync(path, now, now);
    const data = script.createCachedData();
    if (data.length >= MIN_GROWTH * size) void keep(() => data, path, LAST_STAGE);
  } catch {
    // The installation is read-only, or belongs to another user.
  }
}

/** The file only saves time. If it is missing, or this user may not read it, the thread compiles the program itself. */
function readCompiled(file: string): ReturnType<typeof unsealed> {
  try {
    return unsealed(readFileSync(file));
  } catch {
    return null;
  }
}

/** Decodes the program. Most of its bytes are ASCII, and pure ASCII is decoded many times faster as latin1. */
const textOf = (bytes: Buffer): string => bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');

/**
 * Creates a `require` that delays the loading of slow modules. Most programs only access single members of these
 * modules when they call them. Listing all members loads the module immediately.
 */
function requireFrom(path: string): NodeJS.Require {
  const require = createRequire(path);
  const later = (name: string): unknown => {
    const loaded = (): object => require(name) as object;
    return new Proxy(
      {},
      {
        get: (_, member) => Reflect.get(loaded(), member),
        has: (_, member) => Reflect.has(loaded(), member),
        ownKeys: () => Reflect.ownKeys(loaded()),
        getOwnPropertyDescriptor: (_, member) => {
          const described = Reflect.getOwnPropertyDescriptor(loaded(), member);
          return described === undefined ? undefined : { ...described, configurable: true };
        },
      },
    );
  };
  const load = (name: string): unknown => (LOADED_LATER.has(name) ? later(name) : require(name));
  return Object.assign(load, require);
}

/**
 * Adds the stage and a checksum to compiled code. The engine runs the code without checking it, so a disk error could
 * change the program.
 */
function sealed(data: Buffer, stage: number): Buffer {
  const file = Buffer.concat([data, Buffer.alloc(STAGE_BYTES + CHECKSUM_BYTES)]);
  file.writeUInt8(stage, data.length);
  file.writeUInt32LE(crc32(file.subarray(0, -CHECKSUM_BYTES)), data.length + STAGE_BYTES);
  return file;
}

function unsealed(file: Buffer): { readonly data: Buffer; readonly stage: number } | null {
  const end = file.length - CHECKSUM_BYTES;
  if (end < STAGE_BYTES || crc32(file.subarray(0, end)) !== file.readUInt32LE(end)) return null;
  return { data: file.subarray(0, end - STAGE_BYTES), stage: file.readUInt8(end - STAGE_BYTES) };
}

/**
 * Saves the compiled code. Several threads may do this at once, and the process may end at any time, so the file is
 * written under another name and then renamed.
 */
async function keep(serialize: () => Buffer, path: string, stage: number): Promise<void> {
  const unfinished = `${path}.${process.pid}-${threadId}${COMPILED}`;
  try {
    await withDescriptor({ path: unfinished, flags: 'wx', mode: FILE_MODE }, async descriptor => {
      await promisify(writeFile)(descriptor, sealed(serialize(), stage));
      await promisify(fsync)(descriptor);
    });
    await promises.rename(unfinished, path);
  } catch {
    // The folder may be read-only or the disk full. Later threads then start as slowly as this one.
    await promises.rm(unfinished, { force: true }).catch(() => {});
  }
}
