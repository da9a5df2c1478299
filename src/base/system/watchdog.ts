/**
 * Ends child processes when this process ends, for whatever reason.
 *
 * A shell reads the ids of process groups from a pipe. When the pipe closes, because `end` was called or this process has ended, the shell
 * kills the remaining groups and removes the given directory.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';

const SCRIPT = `
pids=' '
while read -r word pid; do
  case $word in
    add) pids="$pids$pid " ;;
    remove) pids="\${pids%% $pid *} \${pids#* $pid }" ;;
  esac
done
for pid in $pids; do kill -s KILL -- "-$pid" 2>/dev/null; done
if [ -n "$1" ]; then
  for pid in $pids; do
    # A zombie process answers signals until its parent reaps it, so the wait has a limit.
    looks=0
    while [ $((looks += 1)) -le 40 ] && kill -s 0 -- "-$pid" 2>/dev/null; do sleep 0.05 || exit; done
  done
  rm -rf "$1"
fi
`;

export class Watchdog {
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;

  /** @param scratch directory to remove at the end, or null */
  constructor(scratch: string | null) {
    // The watchdog has its own session, so that it does not receive signals that the terminal sends to this process's group.
    this.#child = spawn('sh', ['-c', SCRIPT, 'raftkv-watchdog', scratch ?? ''], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    this.#child.stdin?.on('error', () => {});
    this.#ended = new Promise(resolve => {
      this.#child.once('exit', () => resolve());
      this.#child.once('error', () => resolve());
    });
  }

  addGroup(pid: number): void {
    this.#child.stdin?.write(`add ${pid}\n`);
  }

  /** Removes a group that has ended, because its id may be given to another group. */
  removeGroup(pid: number): void {
    this.#child.stdin?.write(`remove ${pid}\n`);
  }

  /** Kills the remaining processes and waits until this is done. */
  async end(): Promise<void> {
    this.#child.stdin?.end();
    await this.#ended;
  }
}
