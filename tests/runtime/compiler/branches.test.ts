import type { Branch, CompiledProgram } from '../../../src/runtime/process-types';
import { workMeter } from '../../../src/runtime/work-meter';
import { compile, EXITED, expectSameAsNode, TestMachine } from '../process/test-machine';

const label = ({ line, kind, isTaken }: Branch) => `${line} ${kind} ${isTaken ? 'yes' : 'no'}`;

function branchesTaken(program: CompiledProgram): Branch[] {
  const taken: Branch[] = [];
  const machine = new TestMachine(program);
  const ignore = () => undefined;
  const onBranch = (branch: Branch) => void taken.push(branch);
  machine.lan.tracer = { onBranch, onAppBoot: ignore, onCall: () => ignore, onSocket: ignore };
  expect(machine.run().end).toEqual(EXITED);
  return taken;
}

const DECISIONS = `function decide(x, limit = 1) {
  if (x === 0)
    return;
  const a = x > limit ? 'many' : 'one';
  let b = x > 1 && a;
  const c = b || 'none';
  b = (x === 1 ? null : 0) ?? c;
  b ||= 'zero';
  switch (x) { case 1: case 5: break; default: b++; }
  try { if (x === 2) throw new Error(); } catch { b = 0; }
}
for (const x of [0, 1, 2]) decide(x, x === 2 ? undefined : 1);`;

test('a traced run reports each outcome in order', () => {
  const taken = branchesTaken(compile(DECISIONS));
  expect(taken.map(label)).toEqual([
    ...['12 ?: no', '2 if yes'],
    ...['12 ?: no', '2 if no', '4 ?: no', '5 && no', '6 || yes', '7 ?: yes', '7 ?? yes'],
    ...['9 case yes', '9 case yes', '10 if no'],
    ...['12 ?: yes', '1 default yes', '2 if no', '4 ?: yes', '5 && yes', '6 || no', '7 ?: no'],
    ...['7 ?? no', '8 default yes', '9 case yes', '10 if yes', '10 catch yes'],
  ]);
  expect(taken[1]).toMatchObject({ file: 'main.mjs', line: 2, targetLine: 3 });
});

test('recording spends no steps', () => {
  const program = compile(DECISIONS);
  const stepsOf = (work: () => unknown) => {
    const before = workMeter.steps;
    work();
    return workMeter.steps - before;
  };
  expect(stepsOf(() => branchesTaken(program))).toBe(stepsOf(() => new TestMachine(program).run()));
});

test('packages and the code that TypeScript generates have no branches', () => {
  const { branches } = compile({
    'main.ts': `import 'lib';\nenum Kind { A }\nnamespace N { export const a = 1; }\nif (N.a) console.log(Kind.A);`,
    'node_modules/lib/index.js': `if (Date.now()) exports.a = Date.now() || 1;`,
  });
  expect(branches.map(label)).toEqual(['4 if yes', '4 if no']);
});

test('probes change neither values, names nor the code that errors quote', () => {
  expectSameAsNode({
    'main.mjs': `const log = console.log;
    const [none, text] = [JSON.parse('null'), String(1)];
    const attempts = [
      () => (none || text).run(),
      () => { for (const each of none ?? Number) log(each); },
      () => { const { a } = text && none; },
      () => [...(none ?? none)],
    ];
    for (const attempt of attempts) try { attempt(); } catch (error) { log(error.message); }
    let late; late ??= () => {};
    const { named = function () {}, Kind = class {} } = {};
    log(late.name, named.name, Kind.name, (log(0), none) ?? 0, '' || NaN, 0 && 1);
    function defaults(late = () => {}, { wait = async () => {}, Base = class {} } = {}) { log(late.name, wait.name, Base.name); }
    defaults();
    log((await none) ? 1 : 2);`,
  });
});

test('a process that stops inside `try` does not take the `catch`', () => {
  const program = compile(`try { process.exit(0); } catch { console.log('caught'); }`);
  expect(branchesTaken(program)).toEqual([]);
  const hits = { branches: new Uint8Array(1), sites: undefined };
  const machine = new TestMachine(program, undefined, '1', () => hits);
  expect(machine.run().end).toEqual(EXITED);
  expect([...hits.branches]).toEqual([0]);
});
