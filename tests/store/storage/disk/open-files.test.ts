/** @module Tests when and in which pieces the space of a removed file is freed. */
import FakeTimers from '@sinonjs/fake-timers';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OpenFile } from '../../../../src/store/storage/disk/open-files.ts';
import { Calls } from '../../../helpers/stubs.ts';
import { codeOf } from '../fixture.ts';
import { failing, onPlatform, systemError } from './pretend.ts';

const MIB = 1024 * 1024;

interface Inode {
  readonly dev: number;
  readonly ino: number;
  readonly size: number;
  nlink: number;
}

type Callback = (error: Error | null) => void;

/** A file system whose asynchronous calls end when the test says so. Descriptors are numbered from 1. */
class System {
  readonly calls = new Calls();
  readonly #names = new Map<string, Inode>();
  readonly #opened: Inode[] = [];
  readonly #running: Callback[] = [];

  readonly functions = {
    openSync: (path: string, flags: string, mode: number): number => {
      this.calls.add('open', path, flags, mode.toString(8));
      return this.#opened.push(this.#find(path));
    },
    statSync: (path: string): Inode => this.#find(path),
    fstatSync: (descriptor: number, options?: { readonly bigint?: boolean }): object => {
      const inode = this.#opened[descriptor - 1];
      // Plain numbers cannot tell large inode numbers apart.
      return options?.bigint === true ? { ...inode } : { ...inode, ino: 0 };
    },
    closeSync: (descriptor: number): void => this.calls.add('closeSync', descriptor),
    ftruncate: (descriptor: number, size: number, done: Callback): void => {
      this.calls.add('truncate', descriptor, size / MIB);
      this.#running.push(done);
    },
  };

  put(path: string, size: number, more: Partial<Inode> = {}): void {
    this.#names.set(path, { dev: -1, ino: this.#names.size + 1, size, nlink: 1, ...more });
  }

  unlink(path: string): void {
    this.calls.add('unlink', path);
    this.#find(path).nlink--;
  }

  /** Removes a file as the disk does, and returns the calls. */
  remove(path: string): string {
    OpenFile.remove(path, () => this.unlink(path));
    return this.calls.take();
  }

  /** Ends the oldest asynchronous call, and returns the calls that follow. */
  endCall(error: Error | null = null): string {
    this.#running.shift()?.(error);
    return this.calls.take();
  }

  #find(path: string): Inode {
    const inode = this.#names.get(path);
    if (inode === undefined) throw systemError('ENOENT');
    return inode;
  }
}

type Scenario = (system: System, after: (ms: number) => string, timers: readonly NodeJS.Timeout[]) => void;

function scenario(name: string, body: Scenario, platform: NodeJS.Platform = 'linux'): void {
  test(name, () => {
    const system = new System();
    onPlatform(platform, system.functions, () => {
      const clock = FakeTimers.install({ toFake: ['setTimeout'] });
      const timers: NodeJS.Timeout[] = [];
      const startTimer = clock.setTimeout;
      Object.assign(clock, {
        setTimeout: (action: () => void, ms: number): unknown => {
          const timer: unknown = startTimer(action, ms);
          timers.push(timer as NodeJS.Timeout);
          return timer;
        },
      });
      const after = (ms: number): string => {
        clock.tick(ms);
        return system.calls.take();
      };
      try {
        body(system, after, timers);
      } finally {
        clock.uninstall();
      }
    });
  });
}

scenario('a file is created for its owner only, and closed at once', system => {
  system.put('a', 20 * MIB);
  const file = new OpenFile('a', 'wx+');
  file.close();
  assert.equal([file.descriptor, system.calls.take()], [1, 'open a wx+ 600; closeSync 1']);
});

scenario('a file of up to 1 MiB is only unlinked, and a larger one is emptied outside the thread', system => {
  system.put('small', MIB);
  system.put('larger', MIB + 1);
  assert.is(system.remove('small'), 'unlink small');
  assert.is(system.remove('larger'), 'open larger r+ 600; unlink larger; truncate 1 0');
  assert.is(system.endCall(), 'closeSync 1');
});

scenario(
  'on Windows, a large file is only unlinked',
  system => {
    system.put('a', 20 * MIB);
    assert.is(system.remove('a'), 'unlink a');
  },
  'win32',
);

scenario(
  'a large file shrinks by 8 MiB at a time, with pauses that keep no program alive',
  (system, after, timers) => {
    system.put('a', 24 * MIB);
    assert.is(system.remove('a'), 'open a r+ 600; unlink a; truncate 1 16');
    assert.equal([after(100), system.endCall(), after(4), after(1)], ['', '', '', 'truncate 1 8']);
    assert.equal([system.endCall(), after(5)], ['', 'truncate 1 0']);
    assert.equal([system.endCall(), after(100)], ['closeSync 1', '']);
    assert.equal(
      timers.map(timer => timer.hasRef()),
      [false, false],
    );
  },
);

scenario('a file that cannot be truncated is closed', system => {
  system.put('a', 24 * MIB);
  system.remove('a');
  assert.equal([system.endCall(systemError('EIO')), system.endCall()], ['closeSync 1', '']);
});

scenario('removed files shrink one after the other', (system, after) => {
  system.put('a', 2 * MIB);
  system.put('b', 9 * MIB);
  system.remove('a');
  assert.equal([system.remove('b'), after(100)], ['open b r+ 600; unlink b', '']);
  assert.equal([system.endCall(), after(4), after(1)], ['closeSync 1', '', 'truncate 2 1']);
  assert.equal([system.endCall(), after(5)], ['', 'truncate 2 0']);
  assert.equal([system.endCall(), after(100)], ['closeSync 2', '']);
});

scenario('a removed file stays whole until its last reader has closed it', system => {
  system.put('a', 2 * MIB);
  const [first, gone] = [new OpenFile('a', 'r+'), new OpenFile('a', 'r+')];
  gone.close();
  const last = new OpenFile('a', 'r+');
  system.calls.take();
  assert.is(system.remove('a'), 'open a r+ 600; unlink a; closeSync 4');
  first.close();
  last.close();
  assert.equal([system.calls.take(), system.endCall()], ['closeSync 1; truncate 3 0', 'closeSync 3']);
});

scenario('a small removed file is closed whole by its last reader', system => {
  system.put('a', MIB);
  const reader = new OpenFile('a', 'r+');
  system.remove('a');
  reader.close();
  assert.is(system.calls.take(), 'closeSync 1');
});

scenario(
  'readers of other files do not delay a removed file, also with the same number on another device',
  system => {
    system.put('a', 2 * MIB, { ino: 7 });
    system.put('neighbour', 2 * MIB, { ino: 8 });
    system.put('elsewhere', 2 * MIB, { ino: 7, dev: -2 });
    const readers = ['neighbour', 'elsewhere'].map(path => new OpenFile(path, 'r+'));
    assert.match(system.remove('a'), /unlink a; truncate 3 0$/);
    system.endCall();
    for (const reader of readers) reader.close();
  },
);

scenario('a file with another name is not truncated', system => {
  system.put('a', 20 * MIB, { nlink: 2 });
  assert.is(system.remove('a'), 'open a r+ 600; unlink a; closeSync 1');
});

scenario(
  'a file that another program has deleted is not truncated, also if a removed file had its number',
  system => {
    system.put('old', 2 * MIB, { ino: 7 });
    system.remove('old');
    system.endCall();
    system.put('a', 20 * MIB, { ino: 7 });
    const file = new OpenFile('a', 'r+');
    system.unlink('a');
    file.close();
    assert.is(system.calls.take(), 'open a r+ 600; unlink a; closeSync 2');
  },
);

scenario('a failed removal is passed on, and leaves the file whole and closed', system => {
  system.put('a', 20 * MIB);
  assert.is(
    codeOf(() => OpenFile.remove('a', failing('EPERM'))),
    'EPERM',
  );
  assert.is(system.calls.take(), 'open a r+ 600; closeSync 1');
});

scenario('the unlink decides about a file that cannot be examined', () => {
  assert.is(
    codeOf(() => OpenFile.remove('absent', failing('EROFS'))),
    'EROFS',
  );
});

test.run();
