/**
 * Runs the text of a script for the library, with the code of `raftkv run - --json`.
 *
 * @module
 */
import { availableParallelism } from 'node:os';
import { choiceProblem, rejectUnknown } from '../../base/config/given-options.ts';
import { threadEntry } from '../../base/system/entries.ts';
import { InvalidValue } from '../../base/text/invalid-value.ts';
import { hideSecrets, jsonWithoutSecrets } from '../../base/text/secrets.ts';
import { checkMatrices, type ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { scriptOfText } from '../../cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../cluster/library/local-config.ts';
import { openThreadPool } from '../../harness/thread-pool.ts';
import { commandOf, defaultSeedOf, LAST_SEED } from './repeat-run.ts';
import { runJson } from './run-output.ts';
import type { ScriptJson, ScriptOptions } from './script-json.ts';
import { runOnNewCluster } from './script-run.ts';

export interface TextTask {
  readonly file: ScriptFile;
  readonly seed: number;
  readonly simulated: boolean;
}

/** An idle thread ends after this time. It does not keep the program alive meanwhile. */
const IDLE_MS = 5_000;

/** Virtual time replaces the timers, the clocks and the sockets of its thread, so it must not run in the caller's. */
let simulators: { run(task: TextTask): Promise<ScriptJson> } | undefined;

export async function runToJson(task: TextTask): Promise<ScriptJson> {
  const { file, seed, simulated } = task;
  const flags = simulated ? { simulated } : {};
  const startedAt = new Date();
  const ran = await runOnNewCluster(file, { ...flags, seed, keeps: 'steps' });
  const json = runJson({ ...ran, ...task, startedAt, command: commandOf(file.path, seed, flags) });
  return JSON.parse(jsonWithoutSecrets(json, 0, hideSecrets)) as ScriptJson;
}

function checkArguments(text: string, options: ScriptOptions): void {
  if (typeof text !== 'string')
    throw new InvalidValue(`runScript: expected the text of a script as a string, found ${typeof text}`);
  rejectUnknown('runScript', options, { simulated: true, seed: true });
  const { simulated = false, seed = 0 } = options;
  const problem = choiceProblem('simulated', simulated, [true, false]);
  if (problem !== null) throw new InvalidValue(problem);
  if (!Number.isInteger(seed) || seed < 0 || seed > LAST_SEED)
    throw new InvalidValue(`seed: expected a whole number from 0 to ${LAST_SEED}, found ${seed}`);
}

export async function runText(text: string, options: ScriptOptions): Promise<ScriptJson> {
  checkArguments(text, options);
  const file = scriptOfText('-', text.replace(/^\uFEFF/, ''), { config: LOCAL_CONFIG }, 'script');
  checkMatrices(file);
  const { simulated = false, seed = defaultSeedOf(file, simulated) } = options;
  if (!simulated) return runToJson({ file, seed, simulated });
  simulators ??= openThreadPool<TextTask, ScriptJson>({
    filename: threadEntry('script-seed').href,
    name: 'runToJson',
    minThreads: 0,
    maxThreads: availableParallelism(),
    idleTimeout: IDLE_MS,
    // An error in a thread also rejects its task.
  }).on('error', () => undefined);
  return simulators.run({ file, seed, simulated });
}
