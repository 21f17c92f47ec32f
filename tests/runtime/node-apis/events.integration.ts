import { compareWithNode } from './compare-with-node';

const PRELUDE = `
  const events = require('node:events'), { PassThrough } = require('node:stream');
  const { setTimeout: sleep } = require('node:timers/promises');
  const codeOf = async (work) => { try { await work(); return 'no error'; } catch (error) { return [error.name, error.code]; } };`;

compareWithNode(PRELUDE, {
  'counts of one listener': `
    const f = () => {}, g = () => {};
    for (const emitter of [new events(), new PassThrough()]) {
      log(emitter.once('a', f).listenerCount('a', f), emitter.listenerCount('a', g), emitter.listenerCount('b', f));
      emitter.on('a', g).prependListener('a', f);
      log([f, g, log, null, emitter.rawListeners('a')[1]].map((each) => emitter.listenerCount('a', each)));
    }`,
  'an unhandled error': `
    const emitter = new events().on(events.errorMonitor, (...args) => log('monitor', args));
    for (const args of [['text'], [], [null], [7], [{ message: 'm' }], [new RangeError('real')]])
      await attempt(() => emitter.emit('error', ...args));`,
  'invalid arguments': `
    const emitter = new events(), { signal } = new AbortController();
    for (const method of ['on', 'addListener', 'prependListener', 'once', 'prependOnceListener', 'off', 'removeListener'])
      log(emitter[method].name, await codeOf(() => emitter[method]('a', {})));
    for (const limit of [-1, NaN, '3'])
      log(await codeOf(() => emitter.setMaxListeners(limit)), await codeOf(() => events.setMaxListeners(limit, emitter)));
    for (const method of ['on', 'once', 'getEventListeners', 'getMaxListeners'])
      log(method, await codeOf(() => events[method]({}, 'a')));
    for (const work of [
      () => new events({ captureRejections: 1 }), () => events.setMaxListeners(1, {}),
      () => events.once(emitter, 'a', { signal: {} }), () => events.on(emitter, 'a', { signal: {} }),
      () => events.on(emitter, 'a', { highWaterMark: 0 }), () => events.on(emitter, 'a', { lowWaterMark: '1' }),
      () => events.addAbortListener({}, log), () => events.addAbortListener(signal, 1),
    ]) log(await codeOf(work));
    log(emitter.eventNames());`,
  'limits of listeners': `
    const emitter = new events(), target = new EventTarget(), { signal } = new AbortController();
    log([emitter, target].map(events.getMaxListeners));
    events.setMaxListeners(3);
    log(events.defaultMaxListeners, emitter.getMaxListeners());
    events.defaultMaxListeners = 10;
    events.setMaxListeners(5, emitter, target, signal);
    log([emitter, target, signal].map(events.getMaxListeners));`,
  'the removal of all listeners': `
    const emitter = new events().on(Symbol('s'), log).once('a', log).on('b', log);
    emitter.on('removeListener', (name, listener) => log(String(name), listener === log));
    log(emitter.removeAllListeners().eventNames());`,
  'captured rejections': `
    const emitter = new events({ captureRejections: true });
    emitter[events.captureRejectionSymbol] = (error, name) => log('captured', error.message, name);
    for (const name of ['a', 'error']) emitter.on(name, async () => { throw new Error('rejected'); }).emit(name, 1);
    await sleep(1);
    log(emitter.emit('b'));`,
  'the iterator of on': `
    const emitter = Object.assign(new events(), { pause: () => log('pause'), resume: () => log('resume') });
    const iterator = events.on(emitter, 'a', { highWatermark: 1 });
    emitter.emit('a', 1), emitter.emit('a', 2);
    log(await codeOf(() => iterator.throw('text')));
    iterator.throw(new Error('thrown'));
    for (let i = 0; i < 4; i++) await attempt(() => iterator.next());
    log(emitter.eventNames());`,
  'the listeners of a signal': `
    const controller = new AbortController(), { signal } = controller;
    const count = () => log(events.getEventListeners(signal, 'abort').length);
    count(), events.addAbortListener(signal, () => log('before')), count();
    controller.abort(), count();
    events.addAbortListener(signal, () => log('after')), count();
    await sleep(1);`,
});

// A plug-in gets no events from `process`.
describe('a program', () => {
  const cases = {
    'is warned of too many listeners': `
      const emitter = new events().setMaxListeners(1), warned = events.once(process, 'warning');
      emitter.on('a', log).once('a', log).on('a', log);
      const [{ name, message, type, count }] = await warned;
      log(name, message, type, count);`,
  };
  compareWithNode(PRELUDE, cases, ['program']);
});
