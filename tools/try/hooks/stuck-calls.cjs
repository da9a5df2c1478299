/**
 * Notes when a process can no longer get past a call: the call has no reply although its client is connected, and the process has no
 * timer, server, child or file operation that could end the wait. `try` need not wait for its whole time limit then.
 *
 * Also notes the timers of the process, which tell a service that backs off from a dead one.
 *
 * @module
 */
'use strict';
const { createHook } = require('node:async_hooks');
const { setInterval } = require('node:timers');
const calls = require('./calls.cjs');

const LOOK_EVERY_MS = 1000;
const LOOKS = 5;
const MAX_TIMERS = 100;
const PASSIVE = ['PipeWrap', 'TTYWrap', 'TCPSocketWrap', 'TLSWrap'];
/** Node.js has it from version 16.14 on. It omits timers that do not keep the process alive. */
const activeResources = process.getActiveResourcesInfo?.bind(process);

const FRAMES_OF_TIMERS = /node:(internal\/)?(async_hooks|timers)|<anonymous>\)$/;
const { now } = Date;

/**
 * @typedef {object} Timer
 * @property {boolean} [_destroyed]
 * @property {number} _idleTimeout its duration
 * @property {number} _idleStart the time at which it was last started, on a clock of the event loop
 */

/** Returns who calls `setTimeout` or `setInterval` right now. Node.js has timers of its own, such as those of idle sockets. */
function ownerOfTimer() {
  const frames = calls.captureStack(12).split('\n').slice(1);
  const caller = frames.find(frame => !FRAMES_OF_TIMERS.test(frame) && !frame.includes(__dirname)) ?? '';
  if (/[ (]node:/.test(caller)) return 'node';
  return caller.includes('/node_modules/') ? 'library' : 'program';
}

let isWatching = false;

function watchStuckCalls() {
  if (isWatching || activeResources === undefined) return;
  isWatching = true;
  /** @type {{ timer: Timer, owner: string }[]} */
  let timers = [];
  /** @type {{ call?: object | undefined, looks: number }} */
  let stuck = { looks: 0 };
  const noteTimers = () => {
    timers = timers.filter(({ timer }) => timer._destroyed !== true);
    const noted = timers
      .filter(({ owner }) => owner !== 'node')
      .map(({ timer: { _idleTimeout: ms, _idleStart }, owner }) => ({
        ms,
        dueAtMs: zeroMs + _idleStart + ms,
        isOwn: owner === 'program',
      }));
    const distinct = new Map(noted.map(each => [`${each.ms} ${each.isOwn}`, each]));
    calls.state.write({
      process: calls.PROCESS,
      atMs: now(),
      timers: [...distinct.values()].slice(-MAX_TIMERS),
    });
  };
  process.on('exit', noteTimers);
  const look = setInterval(() => {
    noteTimers();
    const isIdle = timers.length === 0 && activeResources().every(name => PASSIVE.includes(name));
    const call = isIdle ? calls.awaitedCall() : undefined;
    const wasStuck = stuck.looks >= LOOKS;
    stuck = { call, looks: call !== undefined && call === stuck.call ? stuck.looks + 1 : 0 };
    if (stuck.looks >= LOOKS !== wasStuck) calls.state.write({ isStuck: !wasStuck });
  }, LOOK_EVERY_MS).unref();
  const zeroMs = now() - Object(look)._idleStart;
  noteTimers();
  createHook({
    init: (_id, type, _trigger, timer) =>
      void (
        type === 'Timeout' && timers.push({ timer: /** @type {Timer} */ (timer), owner: ownerOfTimer() })
      ),
  }).enable();
}

module.exports = { watchStuckCalls };
