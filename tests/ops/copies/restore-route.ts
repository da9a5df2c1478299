/**
 * Sends data through a backup or an RDB file and through `restore`, and interrupts these commands.
 *
 * @module
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../src/base/text/errors.ts';
import { type Cluster, startCluster } from '../../../src/index.ts';
import type { Started } from './command.ts';
import { DataMaker } from './data.ts';
import { type Contents, Reader } from './reader.ts';
import { clear, type Store } from './stores.ts';
import { demand, demandSame, followRemedy, type Trial } from './trial.ts';

const DATABASES = [0, 1, 15];
const MAX_RUNS = 4;
/** Sessions that clients open after the backup, and in each restored cluster. */
const SESSIONS = 3;

interface Saved {
  readonly file: string;
  /** The file has one of these contents. */
  readonly contents: readonly Contents[];
}

export async function throughBackup(trial: Trial): Promise<void> {
  const source = trial.stores.raftkv;
  const data = await fill(trial, source);
  await source.reader.call('XADD', 'events', '*', 'before', 'the backup');
  await restore(trial, await backUp(trial, source, data));
}

export async function throughRdb(trial: Trial, kind: 'redis' | 'valkey'): Promise<void> {
  const source = trial.stores[kind];
  await fill(trial, source);
  await source.reader.call('SAVE');
  copyFileSync(join(trial.stores.folder, `${kind}.rdb`), join(trial.terminal.folder, 'dump.rdb'));
  await restore(trial, { file: 'dump.rdb', contents: [await source.reader.everything(DATABASES)] });
}

/** Returns the maker of database 0, which stays selected. */
async function fill({ dice, spanMs }: Trial, store: Store): Promise<DataMaker> {
  await clear(store, dice.pick(DATABASES.slice(1)));
  if (dice.chance(0.4)) await store.reader.send(new DataMaker(dice, store.kind).database());
  const data = new DataMaker(dice, store.kind);
  await store.reader.send([['SELECT', '0'], ...data.database(), ...data.library()]);
  if (dice.chance(0.2)) await store.reader.send(data.expiring(2 * spanMs));
  return data;
}

async function backUp(trial: Trial, { reader, port }: Store, data: DataMaker): Promise<Saved> {
  const { dice, note, terminal } = trial;
  const file = 'night.backup';
  const command = (name: string): string[] => ['backup', name, '--connect', `127.0.0.1:${port}`];
  const before = await reader.everything(DATABASES);
  const fault = dice.pick(['none', 'kill', 'retry', 'retry']);
  const first = terminal.start(command(file), fault === 'none' ? null : dice.below(9));
  if (!(await first.stalled)) {
    demand((await first.ended).code === 0, 'the backup has failed');
    return { file, contents: [before] };
  }
  note(`backup: ${fault}`);
  if (fault === 'kill') await first.kill();
  await reader.send(data.changes());
  const after = await reader.everything(DATABASES);
  const path = join(terminal.folder, file);
  const ofFirst = existsSync(path) ? readFileSync(path) : null;
  const retry = await terminal.run(command(file));
  const finished = ofFirst ?? readFileSync(path);
  const last = await first.resume();
  demand(readFileSync(path).equals(finished), 'a finished backup has changed');
  demand(retry.code !== 0 || last.code !== 0, 'two backups exit with 0 for one file');
  if (retry.code === 0) {
    const left = readdirSync(terminal.folder).filter(name => name !== file);
    demand(left.length === 0, `the backups have left ${left.join()}`);
  }
  const failed = retry.code === 0 ? last : retry;
  if (failed.code !== null)
    await followRemedy(trial, failed, {
      'stall was too long': {
        said: /no answer from .*\n.* run the same command again/,
        isTrue: () => failed === last,
      },
      'backup exists': { said: /exists already.*: choose another name/, isTrue: () => true },
    });
  if (retry.code === 0) return { file, contents: [after] };
  demand(ofFirst !== null, 'the retry has failed, although its name was free');
  if (dice.chance(0.5)) return { file, contents: [before] };
  demand(
    (await terminal.run(command('other.backup'))).code === 0,
    'the backup under another name has failed',
  );
  return { file: 'other.backup', contents: [after] };
}

/** Restores the file, and sometimes a backup of the restored directory. Clients of each cluster outlive it. */
async function restore(trial: Trial, saved: Saved): Promise<void> {
  const { dice, note, terminal } = trial;
  const held = await identitiesFrom(trial.stores.raftkv.reader);
  const directory = await restoreInterrupted(trial, saved);
  const again = dice.pick(['no', 'no', 'no', 'no', 'no', 'no', 'same file', 'stopped cluster']);
  if (again === 'stopped cluster') {
    const { code } = await terminal.run(['backup', 'stopped.backup', '--data', directory]);
    demand(code === 0, 'the backup of the restored directory has failed');
  }
  const ofRestored = await examine(trial, directory, saved, held);
  if (again === 'no') return;
  note(`second restore: ${again}`);
  const file = again === 'same file' ? saved.file : 'stopped.backup';
  demand(
    (await terminal.run(['restore', file, '--data', 'again', '--nodes', '1'])).code === 0,
    'the second restore has failed',
  );
  await examine(trial, 'again', saved, {
    ...ofRestored,
    sessions: [...held.sessions, ...ofRestored.sessions],
  });
}

/** Returns the restored directory. */
async function restoreInterrupted(trial: Trial, { file }: Saved): Promise<string> {
  const { dice, note, terminal } = trial;
  const at = (...names: string[]): string => join(terminal.folder, ...names);
  let directory = dice.pick(['data', 'new/data']);
  const command = (name = file): string[] => ['restore', name, '--data', directory, '--nodes', '1'];
  const place = dice.pick(['missing', 'missing', 'former cluster', 'start-empty', 'in use']);
  const isPrepared = place === 'former cluster' || place === 'start-empty';
  if (place !== 'missing') mkdirSync(at(directory), { recursive: true, mode: 0o700 });
  if (isPrepared)
    writeFileSync(at(directory, 'start-empty'), place === 'start-empty' ? '' : '{"clusterId":"former"}');
  const foreign = at(directory, dice.pick(['notes.txt', 'node-0']));
  if (place === 'in use') writeFileSync(foreign, 'of another program');

  const fault = dice.pick(['none', 'kill', 'kill', 'retry', 'retry', 'cut file']);
  let stalled: Started | null = null;
  if (fault === 'cut file') {
    const whole = readFileSync(at(file));
    writeFileSync(at('cut'), whole.subarray(0, dice.below(whole.length)));
    demand((await terminal.run(command('cut'))).code === 1, 'a file that is cut short was restored');
    if (isPrepared) await demandNoStart(at(directory));
    note('restore: cut file');
  }
  let ended = null;
  if (fault === 'kill' || fault === 'retry') {
    // The first step of a restore marks a directory whose `start-empty` names no cluster.
    const first = terminal.start(
      command(),
      (place === 'start-empty' ? 1 : 0) + dice.below(dice.pick([4, 30, 30])),
    );
    if (await first.stalled) {
      note(`restore: ${fault}`);
      if (fault === 'retry') stalled = first;
      else await first.kill();
      if (fault === 'kill' && isPrepared && !existsSync(at(directory, 'cluster.json')))
        await demandNoStart(at(directory));
    } else ended = await first.ended;
  }
  const hasFinished = existsSync(at(directory, 'cluster.json'));
  for (let runs = 0; ; runs++) {
    ended ??= await terminal.run(command());
    if (ended.code === 0) break;
    demand(runs < MAX_RUNS, 'the remedies do not lead to a cluster');
    await followRemedy(trial, ended, {
      'directory is not empty': {
        said: /is not empty .* Name another one with --data/,
        isTrue: () => place === 'in use' || hasFinished,
        follow: () => {
          directory = 'other';
        },
      },
      'directory is locked': {
        said: new RegExp(`is in use by process ${stalled?.pid}\\b.* end it and run the same command again`),
        isTrue: () => true,
        follow: () => stalled?.kill(),
      },
    });
    ended = null;
  }
  await stalled?.resume();
  if (place === 'in use')
    demand(readFileSync(foreign, 'utf8') === 'of another program', 'the restore has changed a foreign file');
  return directory;
}

const start = (dataDirectory: string): Promise<Cluster> =>
  startCluster({ nodes: 1, dataDirectory, mustExist: true, threads: 'one', config: { idleCores: 'sleep' } });

async function demandNoStart(directory: string): Promise<void> {
  const said = await start(directory).then(cluster => cluster.stop().then(() => 'it has started'), messageOf);
  demand(
    /run raftkv restore/.test(said),
    `after a failed restore, the server must ask for a restore: ${said}`,
  );
}

/** What clients have received from a cluster. */
interface Identities {
  readonly sessions: readonly string[];
  readonly streamId: string;
}

async function identitiesFrom(reader: Reader): Promise<Identities> {
  const sessions: string[] = [];
  while (sessions.length < SESSIONS) {
    const session = String(await reader.call('RAFT.SESSION'));
    await reader.call('RAFT.ONCE', session, '1', 'SET', 'order', 'new');
    sessions.push(session);
  }
  return { sessions, streamId: String(await reader.call('XADD', 'events', '*', 'after', 'the backup')) };
}

/** Starts the restored cluster, and compares it. Returns what its own clients have received. */
async function examine(
  { terminal }: Trial,
  directory: string,
  { contents }: Saved,
  held: Identities,
): Promise<Identities> {
  const cluster = await start(join(terminal.folder, directory));
  await cluster.waitForLeader();
  const reader = new Reader((await cluster.status()).nodes[0]?.port ?? 0);
  try {
    demandSame(
      'exit 0, but the restored cluster is not exact',
      await reader.everything(DATABASES),
      ...contents,
    );
    const own = await identitiesFrom(reader);
    for (const session of held.sessions) {
      const reply = await reader.call('RAFT.ONCE', session, '1', 'SET', 'order', 'old').catch(messageOf);
      demand(/^NOSESSION/.test(String(reply)), `session ${session} of an earlier cluster exists again`);
    }
    const [ours, theirs] = [own, held].map(({ streamId }) => Number.parseInt(streamId, 10));
    demand(Number(ours) > Number(theirs), `the stream id ${own.streamId} follows ${held.streamId}`);
    return own;
  } finally {
    reader.close();
    await cluster.stop();
  }
}
