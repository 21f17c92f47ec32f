/** Preloaded into each process and thread that a suite starts, to record it as part of the suite. */

const { setInterval } = require('node:timers');
const { parentPort } = require('node:worker_threads');
const record = require('./recorder');

const FLUSH_INTERVAL_MS = 1000;

const file = process.env['RINGSIM_COVERAGE_FILE'];
if (file !== undefined) {
  const { flush } = record(file);
  process.on('exit', flush);
  // Tests kill servers, which then get no `exit` event.
  setInterval(flush, FLUSH_INTERVAL_MS).unref();
  // A pool ends its threads as soon as it has their last results.
  if (parentPort !== null) {
    const post = parentPort.postMessage.bind(parentPort);
    let posts = 0;
    parentPort.postMessage = (...args) => {
      if (Number.isInteger(Math.log2(++posts))) flush();
      post(...args);
    };
  }
}
