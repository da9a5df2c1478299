// BullMQ: a worker that runs until it is stopped, and checks nothing.
const { Worker } = require(process.argv[2]);

const connection = { host: process.env.REDIS_HOST, port: Number(process.env.REDIS_PORT) };
new Worker('mails', async () => {}, { connection }).on('error', () => {});
