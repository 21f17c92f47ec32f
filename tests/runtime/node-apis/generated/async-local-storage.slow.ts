import { type Choices, compareGenerated } from './compare-generated';

/** `later` lets the case wait for a callback. */
const PRELUDE = `const { AsyncLocalStorage, AsyncResource } = require('async_hooks'), fs = require('fs');
  const { EventEmitter, once } = require('events'), timers = require('timers/promises');
  let pending;
  function later(work) {
    let done;
    pending.push(new Promise((resolve) => (done = resolve)));
    return () => { work(); done(); };
  }
  function twice(work, between, end) {
    let count = 0;
    const last = later(work);
    return () => { if (count++ === 0) work(), between(); else last(), end(); };
  }`;

/** Ways to call the function `f`, at once or later. */
const CALLS = [
  'a.run(ID, f)',
  'b.run(ID, f)',
  'a.run(a.getStore(), f)',
  'a.run(undefined, f)',
  'a.exit(f)',
  'const s = a.withScope(ID); f(); s.dispose(); b.enterWith(ID); s.dispose()',
  'b.exit(f)',
  'try { a.run(ID, () => { f(); throw 0; }); } catch {}',
  'const g = AsyncResource.bind(f); a.run(ID, g); g()',
  'const g = AsyncLocalStorage.snapshot(); g(f); b.run(ID, g, f)',
  'const r = new AsyncResource("r"); r.runInAsyncScope(() => a.run(ID, r.bind(f))); r.runInAsyncScope(f)',
  'const e = new EventEmitter(); a.run(ID, () => e.on("x", f).on("x", f)); e.emit("x")',
  'const e = new EventEmitter(); once(e, "x").then(later(f)); a.run(ID, () => e.emit("x"))',
  'const c = new AbortController(); c.signal.addEventListener("abort", f); a.run(ID, () => c.abort())',
  'process.nextTick(later(f))',
  'queueMicrotask(later(f))',
  'setImmediate(later(f))',
  'setTimeout(later(f))',
  'const t = setInterval(twice(f, () => {}, () => clearInterval(t)))',
  'const t = setTimeout(twice(f, () => a.run(ID, () => t.refresh()), () => {}))',
  'const t = setTimeout(twice(f, () => a.run(ID, setImmediate, () => t.refresh()), () => {}))',
  'const t = setTimeout(later(f)); a.run(ID, () => t.refresh())',
  'timers.setTimeout(1).then(later(f))',
  'new Promise(f)',
  'Promise.resolve().then(f).finally(later(f))',
  'a.run(ID, () => Promise.reject()).catch(later(f))',
  'Promise.resolve({ then: later(f) })',
  'pending.push((async () => { f(); await null; f(); await timers.setImmediate(); f(); })())',
  'pending.push((async () => { await (async () => { await null; f(); })(); f(); })())',
  'pending.push((async () => { for await (const _ of (async function* () { f(); yield; await null; f(); })()) f(); })())',
  'new Promise((resolve) => a.run(ID, resolve, { then: later(f) }))',
  'const then = later(f); Promise.resolve().then(() => { f(); return { then }; })',
  'const then = later(f); (async () => { await null; f(); return { then }; })()',
  'const then = later(f); (async () => { await null; f(); await { then }; })()',
  'fs.readFile("file", later(f))',
  'fs.stat("missing", later(f))',
  'fs.promises.readFile("file").then(later(f))',
  'fs.createReadStream("file").on("data", later(f)).on("close", later(f))',
  'fs.createWriteStream("out").on("close", later(f)).end("a")',
];

/** Timers and files race on Node.js, so each place in the program has its own sorted list of stores. */
function program(random: Choices): string {
  let id = 0;
  const statement = (depth: number): string => {
    if (depth === 0 || random.chance(0.3)) return `${random.pick(['a', 'b'])}.enterWith(${++id});`;
    const call = random.pick(CALLS).replaceAll('ID', String(++id));
    return `{ const f = () => { ${block(depth - 1)} };\n${call}; }`;
  };
  const show = () => `show(${++id});`;
  const block = (depth: number) =>
    show() + random.list(1, 3, () => statement(depth) + show()).join(' ');
  return `const a = new AsyncLocalStorage(), b = new AsyncLocalStorage(), seen = {};
    const show = (id) => (seen[id] ??= []).push(a.getStore() + ' ' + b.getStore());
    a.run(0, () => b.run(0, () => fs.writeFileSync('file', 'text')));
    pending = [];
    ${random.list(4, 4, () => block(3)).join('\n')}
    for (const each of pending) await each;
    a.disable(); ${show()} b.disable();
    for (const [id, stores] of Object.entries(seen)) log(id, stores.sort().join());`;
}

compareGenerated(PRELUDE, 320, program);
