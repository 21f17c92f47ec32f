/** Random calls on streams of bytes, with what they return and the events that follow. */

import { compareGenerated } from './compare-generated';

const PRELUDE = `const stream = require('stream'), { Readable, Writable, Duplex, PassThrough, Transform } = stream;
  const brief = (value) => value instanceof Error ? value.code ?? value.message : value instanceof stream ? '' : String(value);
  const fail = () => { throw new Error('thrown'); };
  async function play(log, make, steps) {
    // Only the events of one name have a defined order.
    let notes = {};
    const note = (name) => (value) => void (notes[name] ??= []).push(brief(value ?? ''));
    const pending = [], [source, target] = make(pending, note);
    for (const name of ['end', 'close', 'error']) source.on(name, note('source ' + name));
    for (const name of ['drain', 'finish', 'close', 'error']) target.on(name, note('target ' + name));
    for (const step of steps) {
      try { note('result')(step(source, target, pending, note)); } catch (error) { note('threw')(error); }
      await new Promise(setImmediate);
      log(Object.entries(notes).sort().join(' '), source.readableLength, source.readableFlowing, target.writableLength, target.writableNeedDrain);
      notes = {};
    }
  }`;

const PARTS = {
  mark: ['highWaterMark: 1', 'highWaterMark: 4', 'highWaterMark: 9', 'highWaterMark: undefined'],
  text: ["'a'", "'bc'", "'defgh'", 'new Uint16Array([25_185])'],
  read: [
    "read: note('asked')",
    'read() { if (pending.reads = (pending.reads ?? 0) + 1, pending.reads < 4) this.push($text), this.push($text); }',
  ],
  write: [
    "write(chunk, _, done) { note('wrote')(chunk), done(); }",
    "write(chunk, _, done) { note('wrote')(chunk), pending.push(done); }",
  ],
  source: ['new Readable({ $mark, $read })', 'new Duplex({ $mark, $read, $write })'],
  target: ['new Writable({ $mark, $write })', 'new Duplex({ $mark, read() {}, $write })'],
  call: [
    'source.push($text)',
    'source.push($text)',
    '[source.push($text), source.push($text)]',
    'source.unshift($text)',
    'source.read()',
    'source.read()',
    '[source.read(), source.read()]',
    'source.read(3)',
    'source.pause()',
    'source.resume()',
    "source.on('data', note('data'))",
    "source.on('readable', () => {})",
    'target.write($text)',
    '[target.write($text), target.write($text)]',
    'pending.shift()?.()',
    'pending.shift()?.()',
    '$rare',
    '$rare',
  ],
  rare: [
    'source.push(null)',
    'source.push(null)',
    'source.destroy()',
    'target.end()',
    'target.destroy()',
    "source.setEncoding('utf8')",
    'source.pipe(target)',
    'source.unpipe(target)',
    "stream.pipeline(source, target, note('piped'))",
    "void stream.finished(source, note('finished'))",
  ],
};

compareGenerated(PRELUDE, 200, (random) => {
  const steps = random.list(4, 14, () => '(source, target, pending, note) => $call');
  const code = `await play(log, (pending, note) => [$source, $target], [\n${steps.join(',\n')}]);`;
  return random.expand(code, PARTS);
});
