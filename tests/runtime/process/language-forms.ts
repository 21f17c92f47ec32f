/** Programs that use every form of generator, async iteration and class. Each prints with `log`. */

/** Defines `log`, and `drive`, which makes each sequence of requests to a new iterator. */
export const HELPERS = `
  const log = (...values) => console.log(JSON.stringify(values));
  const names = (...functions) => log(...functions.map((each) => each.name));
  const attempt = async (f) => { try { log(await f()); } catch (error) { log('threw', error.name ?? error); } };
  const sequences = ['next next next next', 'next return next next', 'return next', 'throw next', 'next throw next next'];
  async function drive(...creators) {
    for (const create of creators)
      for (const requests of sequences) {
        const iterator = create();
        for (const [i, method] of requests.split(' ').entries()) await attempt(() => iterator[method](i));
      }
  }
  const custom = (key, more, n = 0) => ({ [key]: () => ({ next: (sent) => ({ value: [n, sent], done: n++ > 1 }), ...more }) });
  const closing = { return: (value) => (log('closed'), { done: true, value }) };
  const catching = { throw: (value) => ({ done: false, value }) };`;

const BODIES = [
  'log(yield 1, yield); return 3;',
  'try { yield 1; } catch (error) { yield error; } finally { yield 2; }',
  'log(yield* [1, 2]);',
  "yield* 'a'; yield* new Map([[1, 2]]); yield* new Uint8Array(1);",
  'log(yield* (function* () { try { return yield 1; } finally { log(yield* [2]); } })());',
  'yield* (log(1), yield* [[2]], [3]);',
  'log(yield* custom(Symbol.iterator, closing));',
  'log(yield* custom(Symbol.iterator, catching));',
  'yield* 1;',
  'yield* { [Symbol.iterator]: () => ({ next: () => 1 }) };',
  'yield [this?.tag, ...arguments];',
  'for (const item of custom(Symbol.iterator, closing)) yield { [yield]: item };',
];
const ASYNC_BODIES = [
  'log(yield* (async function* () { try { return yield await 1; } finally { await 0; yield* [2]; } })());',
  'log(yield* custom(Symbol.asyncIterator, closing));',
  'log(yield* custom(Symbol.asyncIterator, catching));',
  'yield* [Promise.resolve(1), { then: (_, reject) => reject(2) }];',
  'yield* await [...(function* () { yield* [1, 2]; })()];',
  'for await (const item of custom(Symbol.asyncIterator, closing)) yield item;',
  'try { return Promise.reject(1); } catch (error) { yield error; }',
];

/** Every place in which a generator can be defined. */
function generators(prefix: string, bodies: readonly string[]): string {
  const keyword = `${prefix} function*`;
  const star = `${prefix} *`;
  const base = `class Base { tag = 'base'; ${star} items() { yield* [1, 2]; } static ${star} items() { yield 3; } }`;
  return `await drive(${bodies.map((body) => `${keyword} () { ${body} }`).join()});
    ${base}
    class Derived extends Base {
      ${star} items(first = 0, ...rest) { yield* super.items(); yield [first, rest, this.tag, arguments.length]; }
      static ${star} items() { yield* super.items(); }
      ${star} #hidden() { yield* this.items(1, 2); }
      ${star} ['com' + 'puted']() { yield* this.#hidden(); }
      field = ${keyword} ({ a }, [b] = [2]) { yield* [a, b]; };
    }
    const object = { __proto__: new Base(), ${star} items() { yield* super.items(); } };
    await drive(declared, () => new Derived().computed(), () => Derived.items(), () => object.items(), () => new Derived().field({ a: 1 }));
    await attempt(() => void new Derived().field());
    log(String(declared()), declared.length, Derived.prototype.items.length, declared.constructor.name);
    ${keyword} declared(depth = 2) { if (depth > 0) yield* declared(depth - 1); yield depth; }`;
}

export const LANGUAGE_FORMS: Readonly<Record<string, string>> = {
  generators: `${generators('', BODIES)}
    await drive(function* () { yield* custom(Symbol.iterator, {}); }, function* () { yield* custom(Symbol.asyncIterator); });
    const [first, ...rest] = declared(); log(first, rest, Math.max(...declared()));`,
  'async generators': generators('async', [...BODIES, ...ASYNC_BODIES]),
  'for await': `
    const sources = [() => [[1], Promise.resolve([2])], () => 5, () => custom(Symbol.iterator, closing),
      () => custom(Symbol.asyncIterator, closing), () => custom(Symbol.asyncIterator, { return() { throw 'return'; } }),
      () => custom(Symbol.asyncIterator, { return: null }), () => custom(Symbol.asyncIterator, { return: () => 1 }),
      () => custom(Symbol.iterator, { return: null }), () => custom(Symbol.iterator, { return: 1 }),
      () => ({ [Symbol.asyncIterator]: 0, [Symbol.iterator]: () => [[1]].values() }),
      () => custom(Symbol.iterator, { next(...args) { return { done: args.length > 0 || this.used, value: [this.used = true] }; } }),
      async function* () { try { yield [1]; yield [2]; } finally { await 0; log('finally'); } }];
    for (const source of sources) {
      await attempt(async () => { const seen = []; for await (let item of source()) seen.push(() => item); return seen.map((f) => f()); });
      await attempt(async () => { for await (var [a, b = 5] of source()) break; return [a, b]; });
      await attempt(async () => { const to = {}; for await (to.item of await source()) return to; });
      await attempt(async () => { for await (const item of (0, source())) throw 'body'; });
      await attempt(async () => { a: for await (const x of source()) for await (const y of source()) { log(x, y); continue a; } });
    }`,
  classes: `
    class Base {
      static count = 0; static #secret = 1; #value; ['a' + 1] = log('field');
      static { log(this.name, Base.#secret); }
      constructor(value) { this.#value = value; log(new.target.name, Base.count++); }
      get value() { return this.#value; } set value(value) { this.#value = value; }
      get #double() { return this.#value * 2; } async #later() { return this.#double; }
      async later() { return this.#later(); }
      static async create(...args) { return new this(...args); }
      static has(object) { return #value in object; }
    }
    const mixin = (Parent) => class extends Parent { async later() { return 1 + await super.later(); } };
    class Derived extends mixin(Base) {
      bound = async () => [this.value, await super.later()];
      constructor() { const start = () => super(2); start(); }
      async change() { super.value = 3; super.value++; return (async () => super['value'])(); }
      static async create() { return super.create(); }
    }
    const made = await Derived.create();
    log(await made.bound(), await made.change(), Base.has(made), Base.has({}), Object.keys(made), Object.keys(Derived));
    class Failure extends Error { name = this.constructor.name; }
    class List extends Array {} class Later extends Promise {} class Other { constructor() { return [1]; } }
    log(String(new Failure('a')), List.of(1).map(String) instanceof List, Later.resolve().then() instanceof Later, new Other());
    for (const f of [() => Base(), () => new (class extends null {})(), () => new (class extends Base { constructor() {} })(),
      () => { new Early(); class Early {} }, () => Base.prototype.later.call({}), async () => new (class extends (await Base) { [await 'a'] = 1; })()])
      await attempt(f);`,
  names: `
    names(hoisted, early, twice);
    class Ping { static of() { return new Ping(); } static Inner = class {}; field = () => {}; #own = async () => {}; own = this.#own; }
    const Anonymous = class {}, Named = class Inner {}, Self = class { static of = () => Self; };
    names(Ping, Ping.Inner, new Ping().field, new Ping().own, Anonymous, Named, Self, mixed().constructor);
    names(class { static name = 'field'; }, class {}, () => {}, async () => {}, function* () {});
    const arrow = () => {}, later = async () => {}, same = function same() {}, other = async function* inner() {};
    let assigned, lazy; assigned = function () {}; lazy ??= async () => {};
    const { fallback = () => {} } = {};
    names(arrow, later, same, other, assigned, lazy, fallback, arrow.bind(), ...Object.values({ a() {}, 'b c': async () => {}, 1: () => {} }));
    (() => {
      names(log2, hoisted, attempt, Buffer, Symbol, require);
      class Ping {} const arrow = () => {}, later = async () => {};
      { function block() {} names(Ping, arrow, later, block); }
      function log2() {} function hoisted() {} async function attempt() {} function Buffer() {} function Symbol() {} function require() {}
    })();
    ((shadowed) => { function shadowed() {} names(shadowed); })();
    function mixed() { return new (class extends Ping {})(); }
    function hoisted() {} async function* early() {} function twice() {} function twice() {}`,
};
