import { compile, EXITED, run, TestMachine } from './test-machine';

const builtIns = () =>
  [Error.prototype, Array.prototype, Object, Reflect, JSON].map(
    (object) => new Map(Object.entries(Object.getOwnPropertyDescriptors(object))),
  );

test('a change to a built-in object lasts for one boot, and no other code sees it', () => {
  const program = compile(`const { defineProperty } = Object, arrays = Array.prototype;
    const show = () => console.log([Error().a, [].b, JSON.c, Object.d, Reflect.e, !![].flat].join());
    show();
    defineProperty(Error.prototype, 'a', { value: 1 });
    arrays.b ??= 2;
    setTimeout(() => {
      Object.assign(JSON, { c: 3 });
      Object.defineProperties(Object, { d: { get: () => 4 } });
      Reflect.set(Reflect, 'e', 5);
      delete arrays.flat;
    }, 1);
    setTimeout(show, 10);`);
  const before = builtIns();
  const machines = [1, 2].map(() => new TestMachine(program).run(5));
  expect(builtIns()).toEqual(before);
  for (const machine of machines)
    expect(machine.run()).toMatchObject({ end: EXITED, output: [',,,,,true', '1,2,3,4,5,false'] });
  expect(builtIns()).toEqual(before);
});

test('a change that cannot be undone stops the run', () => {
  const { end } = run(`Object.freeze({});\ntry { Object.freeze(WeakSet.prototype) } catch {}`);
  expect(end).toMatchObject({ kind: 'unsupported', site: { line: 2 } });
  expect(Object.isFrozen(WeakSet.prototype)).toBe(false);
});

const CHANGES = `(function () { this.a = 1 }).call(JSON);
  [Map.a, Set.a = 1, ...WeakMap.a] = [1, , 1];
  ({ a: Number.a } = { a: 1 });
  for (Symbol.a of [1]);
  Boolean.__defineGetter__('a', () => 1);`;

test.each([
  ['a file', CHANGES],
  ['new Function', `new Function(${JSON.stringify(`return () => {${CHANGES}}`)})()()`],
])('changes through this or a pattern in %s are private', (_, source) => {
  const { output } = run(`${source}
    setTimeout(() => console.log([JSON, Map, Set, WeakMap, Number, Symbol, Boolean].map((o) => o.a).join('')), 1)`);
  expect(output).toEqual(['1111111']);
  expect([JSON, Map, Set, WeakMap, Number, Symbol, Boolean].filter((o) => 'a' in o)).toEqual([]);
});

test('a new prototype is private', () => {
  const { output } = run(`JSON.__proto__ = { a: 1 }; Object.setPrototypeOf(Reflect, { a: 2 });
    setTimeout(() => console.log(JSON.a, Reflect.a), 1)`);
  expect([output, 'a' in JSON, 'a' in Reflect]).toEqual([['1 2'], false, false]);
});
