/**
 * Plays the scenes of `raftkv challenge raft` on a lab: builds it, chooses virtual or real time, and leaves out what is not implemented.
 *
 * @module
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import { buildLab, shownPath } from '../course/build-lab.ts';
import { editedPersisterOf } from '../course/edited-persister.ts';
import { type Lab, lacksSnapshotMessage, partsOf } from '../course/lab.ts';
import { type Program, withoutNetwork } from '../program/program.ts';
import type { SceneResult } from '../scenes/challenge-result.ts';
import type { SceneLevel } from '../scenes/levels.ts';
import type { OpenHost } from '../scenes/node-host.ts';
import { type PlayOptions, playScenes } from '../scenes/play-scenes.ts';
import { withProcessHosts } from '../scenes/process-host.ts';
import { type ElectionResult, testElections } from './elections.ts';
import { openObserved } from './observed-host.ts';
import { VirtualHost } from './virtual-host.ts';

export interface LabOptions extends Omit<PlayOptions, 'openHost' | 'notApplicable'> {
  readonly hasNetwork: boolean;
  readonly isVirtual: boolean;
  readonly checksElections: boolean;
  /** Called with a sentence that the user should see at once. */
  readonly onNotice: (text: string) => void;
}

export interface LabRun {
  readonly results: readonly SceneResult[];
  readonly notes: readonly string[];
  /** Whether all scenes ran in virtual time. */
  readonly isVirtual: boolean;
  readonly elections: ElectionResult | null;
}

/** As in the course's tests. Only the level `snapshot` takes snapshots, so that a mistake in them fails no other level. */
const SNAPSHOT_ENTRIES = 10;

/** Returns why a level cannot test the lab, or null. */
export function obstaclesOf(lab: Lab): Record<SceneLevel, string | null> {
  const { log, persistence, snapshots } = partsOf(lab);
  const noSnapshots = lacksSnapshotMessage(lab)
    ? 'ApplyMsg has no field SnapshotValid, which the skeleton has had since 2021'
    : 'Snapshot() does nothing yet (part D of the lab)';
  const noLog = log ? null : 'Start() does not use its command yet (part B of the lab)';
  const noPersistence = noLog ?? (persistence ? null : 'this Raft persists nothing yet (part C of the lab)');
  return {
    network: noLog,
    restart: noPersistence,
    snapshot: noPersistence ?? (snapshots ? null : noSnapshots),
    duplicates: 'repeated requests are a matter of the service, not of the lab’s Raft',
  };
}

/** @throws OwnNodeError if the lab cannot be built or does not start */
export async function playLab(lab: Lab, chosen: LabOptions): Promise<LabRun> {
  // These scenes would test the adapter's service. Without them a finished lab gets a plain PASS.
  const ofRaft = chosen.scenes.filter(({ tests }) => tests !== 'execute-once');
  const options = ofRaft.length === 0 ? chosen : { ...chosen, scenes: ofRaft };
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-lab-'));
  const watchdog = new Watchdog(scratch);
  const subject = `The Raft in ${shownPath(lab.folder)}`;
  const build = async (isVirtual: boolean): Promise<Program> => {
    const built = await buildLab(lab, {
      scratch,
      isVirtual,
      signal: options.signal,
      onNotice: options.onNotice,
    });
    const numbered = { ...built, args: [...built.args, 'numbered=1'] };
    return options.hasNetwork ? numbered : withoutNetwork(numbered);
  };
  try {
    if (!options.isVirtual)
      return noted(await playInRealTime(lab, await build(false), options), `${subject} ran in real time.`);
    const program = await build(true);
    const stuck = new AbortController();
    const finished: SceneResult[] = [];
    const openHost: OpenHost = host =>
      new VirtualHost({
        ...{ ...host, scratch, watchdog, onStuck: reason => stuck.abort(reason) },
        program: host.level === 'snapshot' ? withSnapshots(program) : program,
      });
    const run = await play(lab, program, openHost, {
      ...options,
      signal: AbortSignal.any([options.signal, stuck.signal]),
      onResult(result) {
        if (stuck.signal.aborted) return;
        finished.push(result);
        options.onResult?.(result);
      },
    });
    if (!stuck.signal.aborted)
      return noted(run, `${subject} ran in virtual time, with seed ${options.seed}.`);
    const notice = `${subject} ${stuck.signal.reason}. Virtual time cannot pass then, so the scenes run in real time.`;
    options.onNotice(notice);
    const scenes = options.scenes.filter(({ name }) => !finished.some(result => result.name === name));
    // Nodes that never wait take the processor from those of other scenes.
    const rest = await playInRealTime(lab, await build(false), {
      ...options,
      scenes,
      jobs: 1,
      isVirtual: false,
    });
    const all = [...finished, ...rest.results];
    const results = options.scenes.flatMap(({ name }) => all.filter(one => one.name === name));
    return noted({ ...rest, results }, notice);
  } finally {
    await watchdog.end();
  }
}

/** Explains why a scene may fail although the course's tests pass with the student's files. */
export function notesOnPersister(lab: Lab): readonly string[] {
  const edited = editedPersisterOf(lab);
  if (edited === null) return [];
  const difference = `${shownPath(edited.path)} differs from the course’s persister in ${edited.methods.join(', ')}.`;
  return [
    `${difference} The scenes replace that file, as the course’s grading does, so they ran without this change.`,
  ];
}

const noted = (run: LabRun, note: string): LabRun => ({ ...run, notes: [note, ...run.notes] });

const playInRealTime = (lab: Lab, program: Program, options: LabOptions): Promise<LabRun> =>
  withProcessHosts(program, plain =>
    withProcessHosts(withSnapshots(program), snapshotting =>
      play(lab, program, host => (host.level === 'snapshot' ? snapshotting : plain)(host), options),
    ),
  );

async function play(lab: Lab, program: Program, open: OpenHost, options: LabOptions): Promise<LabRun> {
  const notApplicable = Object.fromEntries(
    Object.entries(obstaclesOf(lab)).filter(([, reason]) => reason !== null),
  );
  const warnings = new Set<string>();
  const openHost: OpenHost = host => openObserved(program, host, open, warnings);
  const elections = options.checksElections ? await testElections(openHost, options) : null;
  // Without a log, each scene would print the same line.
  const quiet = partsOf(lab).log ? {} : { onResult: () => undefined };
  const results = await playScenes({ ...options, notApplicable, openHost, ...quiet });
  const notes = [
    ...(elections === null ? [] : [elections.text]),
    ...notesOnPersister(lab),
    ...[...warnings].sort(),
  ];
  return { results, notes, isVirtual: options.isVirtual, elections };
}

const withSnapshots = (program: Program): Program => ({
  ...program,
  args: [...program.args, `snapshots=${SNAPSHOT_ENTRIES}`],
});
