import { compareWithNode } from './compare-with-node';

const PRELUDE = `const stream = require('stream'), readline = require('readline'), { once } = require('events');
  const { Readable, Writable, PassThrough } = stream, storage = new (require('async_hooks').AsyncLocalStorage)();
  const filled = (...chunks) => { const source = new Readable({ read() {} }); for (const chunk of chunks) source.push(chunk); return source; };`;

compareWithNode(
  PRELUDE,
  {
    'read returns one chunk, unless the stream decodes text': `
      const source = filled('ab', 'cd', 'ef', null);
      log(source.read(), source.read(3), source.read(), source.read(), filled('ab', 'cd').setEncoding('utf8').read());
      await once(source, 'end');
      return Array.fromAsync(filled('ab', 'cd', null));`,
    'the default high-water marks': `const target = new Writable({ write() {} });
      return [stream.getDefaultHighWaterMark(false), filled().readableHighWaterMark, target.write(Buffer.alloc(65_535)), target.write('a')];`,
    'a write that completes at once causes no backpressure': `
      const target = new Writable({ highWaterMark: 1, write: (_chunk, _encoding, done) => done() });
      return [target.write('abc'), target.write(new Uint16Array(2)), target.writableNeedDrain];`,
    'an operator does not wait for a chunk if its signal is already aborted': `
      const options = { signal: AbortSignal.abort() }, work = () => (log('called'), []);
      for (const name of ['toArray', 'reduce', 'map', 'filter', 'flatMap', 'drop', 'take', 'forEach', 'some', 'every', 'find'])
        for (const source of [filled(), filled(null), filled('a')]) {
          const args = { toArray: [], reduce: [work, 0], drop: [1], take: [1] }[name] ?? [work];
          const result = source[name](...args, options);
          log(name, await (result.toArray?.() ?? result).catch((error) => [error.name, error.code]));
          await new Promise(setImmediate);
          log(source.destroyed);
        }`,
    'pipeline refuses a destroyed target': `
      await attempt(() => void stream.pipeline(filled(), new PassThrough().destroy(), () => {}));
      await attempt(() => stream.promises.pipeline(filled(), new PassThrough().destroy()));`,
    'a pipeline that fails waits for its streams to close': `
      for (const pipeline of [require('util').promisify((...args) => stream.pipeline(...args)), stream.promises.pipeline]) {
        const target = new Writable({ destroy: (error, done) => setTimeout(done, 5, error) });
        await pipeline(new Readable({ read() { this.destroy(new Error('lost')); } }), target).catch((error) => log(error, target.closed));
      }`,
    'the callbacks of write and end': `
      for (const method of ['write', 'end']) log(await new Promise((resolve) => new PassThrough()[method]('a', resolve)));
      const failing = new Writable({ autoDestroy: false, write: (_chunk, _encoding, done) => done(new Error('full')) });
      failing.write('a'), await once(failing, 'error');
      return [await new Promise((resolve) => failing.end(resolve)), await filled()[Symbol.asyncDispose]()];`,
    'an encoding that is set after the end also decodes a partial character': `
      return filled(Buffer.from([0xe2]), null).setEncoding('utf8').read();`,
    'a chunk that the target of a pipe rejects destroys it': `
      const [error] = await once(Readable.from([1]).pipe(new PassThrough()), 'error');
      return error.code;`,
    'finished and pipeline keep the stores of their caller': `const source = filled();
      const stores = [(done) => stream.finished(source, done), (done) => stream.pipeline(source, new PassThrough(), done)]
        .map((start, index) => new Promise((resolve) => storage.run(index, start, () => resolve(storage.getStore()))));
      source.destroy();
      return Promise.all(stores);`,
    'readline splits at every line break, and cannot be used after it has closed': `
      const lines = readline.createInterface(filled('a\\u2028b\\u2029c\\r\\nd', null)).on('close', () => log('closed'));
      log(await Array.fromAsync(lines));
      for (const name of ['pause', 'resume', 'prompt', 'close']) await attempt(() => void lines[name]());`,
  },
  ['program'],
);
