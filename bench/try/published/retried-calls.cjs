// node-redis: a service that logs errors, leaves reconnecting to the client, and tries a failed call again.
const assert = require('node:assert');
const { createClient } = require(process.argv[2]);
const client = createClient({ url: process.env.REDIS_URL, database: 1 });
client.on('error', () => {});
const again = async call => {
  for (let i = 0; ; i++)
    try {
      return await call();
    } catch (error) {
      if (i === 3) throw error;
    }
};

async function main() {
  await client.connect();
  for (const name of ['ada', 'bob', 'cy']) {
    await again(() => client.set(`user:${name}`, name));
    assert.equal(await again(() => client.get(`user:${name}`)), name);
  }
  await client.disconnect();
  process.exitCode = 0;
}
process.exitCode = 1; // a call that never settles must not look like success
void main();
