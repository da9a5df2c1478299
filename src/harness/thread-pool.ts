/**
 * Opens a pool of threads that is safe to destroy at any moment.
 *
 * @module
 */

import { Piscina } from 'piscina';
import { codeRange } from '../base/system/address-space.ts';
import { THREAD_FLAGS } from '../base/system/thread-flags.ts';
import type { Bug, PassedBug } from '../base/text/bug.ts';
import { addBug, withVerdict } from '../base/text/bug-log.ts';

type PoolOptions = NonNullable<ConstructorParameters<typeof Piscina>[0]>;

/** What `poolTask` rejects with. */
interface TaskFailure {
  readonly code: string;
  readonly message: string;
  readonly bug?: Bug;
}

const errorOf = ({ code, message, bug }: TaskFailure): Error =>
  withVerdict(Object.assign(new Error(message), { code }), bug ?? null);

class ThreadPool<Task, Result> extends Piscina<Task, Result> {
  #isDestroyed = false;

  override async run(...args: Parameters<Piscina<Task, Result>['run']>): Promise<Result> {
    try {
      return await super.run(...args);
    } catch (error) {
      if (!(error instanceof Error)) throw errorOf(error as TaskFailure);
      // piscina ends the open tasks with a plain `Error`.
      throw this.#isDestroyed ? withVerdict(error, null) : error;
    }
  }

  override destroy(): Promise<void> {
    this.#isDestroyed = true;
    return super.destroy();
  }
}

/** The entry of the pool's threads must wrap its functions in `poolTask` of `workers/pass-bugs.ts`. */
export const openThreadPool = <Task, Result>(options: PoolOptions): Piscina<Task, Result> =>
  new ThreadPool<Task, Result>({
    ...options,
    resourceLimits: { ...codeRange(), ...options.resourceLimits },
    execArgv: THREAD_FLAGS,
  }).on('message', ({ passedBug }: PassedBug) => addBug(passedBug));
