/**
 * Programs that give up on a late reply and keep their connection. Those with ioredis are correct, but their output resembles that of a
 * client whose replies lag behind. They hide the name of their library, so that only their results can clear them.
 *
 * `node late-replies.mjs NAME`
 */
import { equal } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { PlainConnection } from '../../../examples/programs/plain-connection.mjs';

const say = line => process.stdout.write(`${line}\n`);
const LIMIT_MS = 500;
const ROLES = ['guest', 'admin', 'editor', 'owner', 'author'];
const keyOf = user => `role:${user}`;
const USERS = [...ROLES.keys()];

const redis = new Redis(process.env.REDIS_URL, { disableClientInfo: true });
redis.on('error', () => {});
await redis.mset(USERS.flatMap(user => [keyOf(user), ROLES[user]]));
const inTime = call => Promise.race([call, sleep(LIMIT_MS, null)]);
const roleOf = user => inTime(redis.get(keyOf(user)));

/** The mistake is the same in all programs that use this function. */
async function eachCrossed(use) {
  const connection = new PlainConnection();
  for (const user of USERS)
    await use(user, await connection.call(['GET', keyOf(user)], LIMIT_MS).catch(() => null));
}

const PROGRAMS = {
  /** The default value is also the late reply. */
  async default() {
    for (const user of USERS) say(`user ${user}: ${(await roleOf(user)) ?? 'guest'}`);
  },
  /** The same, but the program stores the value over the connection whose replies are late. */
  async storesDefault() {
    for (const user of USERS) await inTime(redis.set(`session:${user}`, (await roleOf(user)) ?? 'guest'));
  },
  /** A reply that arrives late is still printed, in the line that another reply usually has. */
  async numbered() {
    let line = 0;
    for (const user of USERS) {
      const printed = redis.get(keyOf(user)).then(role => say(`${++line}: ${role}`));
      if ((await inTime(printed)) === null && user === 0) say(`${++line}: slow`);
    }
  },
  /** A round that gets no reply is repeated. */
  async rounds() {
    for (let round = 1, user = 0; user < USERS.length; round++) {
      const role = await roleOf(user);
      say(`round ${round}: ${role}`);
      if (role !== null) user++;
    }
  },
  /** The first user is tried again at the end, and only the first and the last result are printed. */
  async postponed() {
    const roles = [];
    for (const users = [...USERS]; users.length > 0;) {
      const user = users.shift();
      const role = await (user === 0 ? roleOf(user) : redis.get(keyOf(user)));
      if (role === null) users.push(user);
      else roles.push(role);
    }
    say(`first: ${roles[0]}\nlast: ${roles.at(-1)}`);
  },
  /** Prints nothing, and stores the reply of another call. */
  stores: () => eachCrossed((user, role) => redis.set(`session:${user}`, JSON.stringify({ role }))),
  /** Shows no reply at all, and only fails. */
  asserts: () => eachCrossed((user, role) => equal(role === null || role === ROLES[user], true)),
};

await PROGRAMS[process.argv[2]]();
process.exit(0);
