import { type Choices, compareGenerated } from './compare-generated';

/**
 * The streams use the wrappers of `fs`, so `settle` can wait until they have no
 * call in progress, whichever events they emit.
 */
const PRELUDE = `const fs = require('fs'), { setImmediate: immediate } = require('timers/promises');
  const pending = [], tick = () => new Promise(process.nextTick);
  const tracked = Object.fromEntries(['open', 'close', 'read', 'write', 'writev', 'fsync'].map((name) => [name, (...args) => {
    const done = args.pop();
    pending.push(new Promise((resolve) => fs[name](...args, (...results) => resolve(done(...results)))));
  }]));
  async function settle() {
    do { await pending.shift(); await immediate(); } while (pending.length > 0);
  }
  const text = (value) => String(value?.code ?? value?.message ?? (typeof value === 'number' ? 'fd' : value ?? ''));`;

const PARTS = {
  path: ['"f"', '"f"', '"f"', '"f"', '"new"', '"."', '"no/f"'],
  options: ['start: $start, highWaterMark: $mark, signal, $option'],
  option: [
    '',
    '',
    '',
    'autoClose: false',
    'emitClose: false',
    'encoding: "hex"',
    'fd: fs.openSync("f", "r+")',
  ],
  start: ['undefined', 'undefined', '0', '3', '20'],
  end: ['undefined', 'undefined', '0', '5', '30'],
  mark: ['undefined', '1', '4'],
  flags: ['undefined', '"a"', '"r+"', '"wx"', '"r"'],
  data: ['"ab"', '"abcdef"', 'Buffer.from("X")'],
  bool: ['true', 'false'],
  stop: [
    's.destroy()',
    's.destroy(new Error("mine"))',
    's.close(note("closed"))',
    'controller.abort()',
  ],
  read: [
    's.on("data", note("data"))',
    's.on("data", note("data"))',
    's.pause()',
    's.resume()',
    'note("read")(s.read(3))',
    '$stop',
  ],
  write: [
    'note("room")(s.write($data, note("written")))',
    's.write($data)',
    's.write($data); s.write($data)',
    // The manual lists that `end` does not call back if the stream has failed but is not destroyed.
    's.end($data, s.errored && !s.destroyed ? undefined : note("ended"))',
    's.end()',
    '$stop',
  ],
  event: ['"open"', '"ready"', '"data"', '"drain"', '"end"', '"finish"'],
};

const STREAMS = [
  ['createReadStream', 'end: $end', '$read'],
  ['createWriteStream', 'flags: $flags, flush: $bool', '$write'],
] as const;

function life(random: Choices): string {
  const [create, options, action] = random.pick(STREAMS);
  const steps = (...more: string[]) =>
    random
      .list(1, 5, () =>
        random.pick([action, action, `s.once($event, () => { ${action} })`, ...more]),
      )
      .join('; ');
  const template = random.chance(0.8)
    ? `s = watch(fs.${create}($path, { fs: tracked, ${options}, $options })); ${steps(`await settle(); ${action}`, `await tick(); ${action}`)}`
    : `const handle = await fs.promises.open("f", "r+"); s = watch(handle.${create}({ start: $start, signal }));
      const closed = new Promise((resolve) => s.on("close", resolve)); ${steps(`await tick(); ${action}`)}; await handle.close(); await closed`;
  const code = random.expand(template, PARTS);
  return `await life(${JSON.stringify(code)}, async (controller, signal) => { ${code} });`;
}

const program = (random: Choices) => `let s, events;
  const note = (name) => (value) => void events.push(name + ' ' + text(value));
  const watch = (stream) => ['open', 'ready', 'drain', 'end', 'finish', 'error', 'close'].reduce((all, name) => all.on(name, note(name)), stream);
  async function life(code, work) {
    const controller = new AbortController();
    [s, events] = [undefined, []];
    fs.writeFileSync('f', '0123456789');
    await work(controller, controller.signal).catch(note('threw'));
    await settle();
    log(code, events.join(), [s?.bytesRead, s?.bytesWritten, s?.pending, s?.destroyed, fs.readFileSync('f')].join());
    s?.destroy();
    await settle();
  }
  ${random.list(12, 12, () => life(random)).join('\n')}`;

compareGenerated(PRELUDE, 320, program);
