/** The programs of this folder, and the fault that each of them does not survive. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The Python of the user's environment, that of the system with Debian's packages, and those that CI installs with redis-py 4.4 and with huey. */
const PYTHONS = ['python3', '/usr/bin/python3', 'python-redis4', 'python-huey'];

/** Library, program, the fault, and for Python the module that the program needs with the way to install it. */
export const FOUND = [
  ['BullMQ 6.7.12', 'bullmq.mjs', 'break before reply of 7th evalsha bull:mails:id'],
  ['Bull 4.16.5', 'bull.mjs', 'break before reply of 5th evalsha'],
  ['Bee-Queue 2.0.0', 'bee-queue.mjs', 'break before reply of 5th evalsha'],
  ['GroupMQ 1.1.0', 'groupmq.mjs', 'break before reply of 7th evalsha'],
  ['node-resque 9.7.1', 'node-resque.mjs', 'break before reply of 3rd evalsha'],
  ['RSMQ 0.12.4', 'rsmq.mjs', 'break before reply of 5th evalsha'],
  ['redis-lock 1.0.0', 'redis-lock.mjs', 'break before reply of next del'],
  ['redis-semaphore 5.8.0', 'redis-semaphore.mjs', 'break before reply of 3rd set'],
  ['@node-idempotency/core 1.0.11', 'node-idempotency.mjs', 'break before reply of 3rd set'],
  ['async-cache-dedupe 3.4.0', 'async-cache-dedupe.mjs', 'break before command of next del price~cocoa'],
  [
    'Celery 5.2',
    'celery_queue.py',
    'break before reply of 4th brpop',
    'celery',
    'apt install python3-celery',
  ],
  ['huey 2.6.0', 'huey_queue.py', 'break before reply of 4th brpop', 'huey', 'pip install huey==2.6.0 redis'],
  ['RQ 1.13', 'rq_queue.py', 'break before reply of 4th lpop', 'rq', 'apt install python3-rq'],
  ['RQ 1.13, compact', 'rq_compact.py', 'break before reply of 4th lpop', 'rq', 'apt install python3-rq'],
  [
    'redis-py 4.4.2',
    'redis_asyncio.py',
    'delay 1250ms of next get',
    'redis==4.4.2',
    'pip install redis==4.4.2',
  ],
  [
    'walrus 0.9.7',
    'walrus_limit.py',
    'cause expire at 5th evalsha',
    'walrus==0.9.7',
    'pip install walrus==0.9.7',
  ],
];

/** Python code that fails unless the module is installed. `redis==4.4.2` asks for one version. */
function checkOf(module) {
  const [name, version] = module.split('==');
  return `import ${name}${version === undefined ? '' : `; assert ${name}.__version__ == '${version}'`}`;
}

/** The interpreter that has the libraries of a program. Undefined if they are not installed. */
export const interpreterFor = module =>
  module === undefined
    ? [process.execPath].find(() => existsSync(join(import.meta.dirname, 'node/node_modules')))
    : PYTHONS.find(python => spawnSync(python, ['-c', checkOf(module)]).status === 0);
