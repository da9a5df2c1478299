// rate-limit-redis behind Express: an error becomes a 503, and nothing checks the responses.
const { once } = require('node:events');
const { rateLimit } = require('express-rate-limit');
const { Redis } = require('ioredis');
const library = require(process.argv[2]);

const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
const store = new (library.default ?? library)({ sendCommand: (...words) => redis.call(...words) });
const app = require('express')()
  .use(rateLimit({ windowMs: 60_000, limit: 100, store }))
  .get('/', (_request, response) => response.end())
  .use((_error, _request, response, _next) => response.sendStatus(503));

void (async () => {
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  for (let count = 0; count < 6; count++) await fetch(`http://127.0.0.1:${server.address().port}/`);
  process.exit(0);
})();
