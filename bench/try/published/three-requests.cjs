// ratelimiter: three requests a minute.
const assert = require('node:assert');
const { promisify } = require('node:util');
const Limiter = require(process.argv[2]);
const db = require('redis3').createClient({ url: process.env.REDIS_URL });
db.on('error', () => {});
async function main() {
  let allowed = 0;
  for (let i = 0; i < 5; i++) {
    const limiter = new Limiter({ id: 'ada', db, max: 3, duration: 60000 });
    if ((await promisify(limiter.get).call(limiter)).remaining > 0) allowed++;
  }
  assert(allowed <= 3, `${allowed} requests passed a limit of 3`);
  db.end(true);
}
void main();
