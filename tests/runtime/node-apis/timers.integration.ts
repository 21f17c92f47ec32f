import { compareWithNode } from './compare-with-node';

const PRELUDE = `const promises = require('timers/promises'), { promisify } = require('util');
  const sleep = promises.setTimeout;
  const codeOf = async (work) => { try { await work(); } catch (error) { return [error.name, error.code]; } };
  /** Node.js reads its clock for each timer, so only two that read the same time are due together. */
  function together(...callbacks) {
    const timers = callbacks.map((callback) => setTimeout(callback, 10));
    if (new Set(timers.map((timer) => timer._idleStart)).size === 1) return;
    timers.forEach(clearTimeout);
    together(...callbacks);
  }`;

compareWithNode(PRELUDE, {
  'jobs run between timers, and immediates after them': `
    await new Promise((resolve) => together(
      () => { log('a'); setImmediate(resolve); setImmediate(log, 'immediate'); queueMicrotask(() => log('job')); process.nextTick(log, 'tick'); },
      () => log('b')));
    log('resolved');
    await promises.setImmediate();`,
  'a timer can clear another that is due': `
    let other;
    await new Promise((resolve) => {
      setTimeout(() => { setImmediate(resolve); clearTimeout(other); }, 10);
      other = setTimeout(log, 10, 'cleared');
    });
    await sleep(20);`,
  'an invalid delay counts as 1 ms': `
    process.removeAllListeners('warning');
    for (const delay of ['500ms', NaN, -5, 0, undefined, 2 ** 31, Infinity]) setTimeout(log, delay, String(delay));
    await sleep(100);
    log('later');`,
  'arguments and this': `
    await new Promise((resolve) => { const timer = setTimeout(function (...args) { log(this === timer, args); resolve(); }, 1, 'a', 2); });
    await new Promise((resolve) => { const timer = setImmediate(function (...args) { log(this === timer, args); resolve(); }, 'b'); });`,
  'an interval repeats until it is cleared': `
    let count = 0;
    await new Promise((resolve) => { const timer = setInterval(() => { if (++count === 3) clearInterval(timer), resolve(); }, 1); });
    await sleep(10);
    return count;`,
  'a timer can be cleared by its number, or by the other function': `
    clearTimeout(+setTimeout(log, 1, 'a')); clearTimeout(String(+setTimeout(log, 1, 'b'))); clearInterval(setTimeout(log, 1, 'c'));
    clearImmediate(setImmediate(log, 'd')); setTimeout(log, 1, 'e').close();
    for (const other of [undefined, null, {}, 'text']) clearTimeout(other);
    await sleep(10);
    await promises.setImmediate();`,
  'refresh restarts a timer that has fired, but not a cleared one': `
    const timer = setTimeout(log, 1, 'fired');
    await sleep(10); timer.refresh();
    await sleep(10); clearTimeout(timer); timer.refresh();
    await sleep(10);
    log(timer.hasRef(), timer.unref() === timer, timer.hasRef(), timer.ref().hasRef());`,
  'a callback must be a function': `
    for (const start of [setTimeout, setInterval, setImmediate, process.nextTick, queueMicrotask]) log(await codeOf(() => start('code')));`,
  'some delays must be numbers, or integers': `
    for (const delay of [1, 1.5, -1, NaN, '1', undefined, null, 2 ** 32]) {
      log(await codeOf(() => AbortSignal.timeout(delay)), await codeOf(() => sleep(delay)));
      log(await codeOf(async () => { for await (const _ of promises.setInterval(delay)) break; }));
    }`,
  'a pending timer cannot be saved as JSON': `
    const timer = setTimeout(log, 1000);
    log(await codeOf(() => JSON.stringify({ timer })));
    clearTimeout(timer);
    log(await codeOf(() => JSON.stringify({ timer })));`,
  'promises and signals': `
    log(await sleep(1, 'a'), await promises.setImmediate('b'), await promisify(setTimeout)(1, 'c'));
    for await (const value of promises.setInterval(1, 'd')) { log(value); break; }
    await attempt(() => sleep(1, 0, { signal: AbortSignal.abort() }));
    await attempt(() => sleep(5000, 0, { signal: AbortSignal.timeout(1) }));`,
});
