/**
 * Takes the place of Jest, Vitest and ringsim while a client evaluates a test file. It collects the
 * functions of `test.simulate`, and runs only the chosen one.
 */

import { formatSite } from '../../runtime/process-types';
import { link } from '../../runtime/modules/link';
import { type Hook, runHook, vitestArguments } from './after-hooks';
import { expect, library, pendingAssertions, watched } from './expect';
import { chosenTest, inert, memberOf, reject } from './inert';

type Body = Hook['body'];

/** These would prepare state outside the simulation, where the test cannot use it. */
const REFUSED_HOOKS = ['beforeAll', 'beforeEach', 'aroundAll', 'aroundEach'];

/** The hooks of a `describe`, in the order of their definition. */
type Scope = Hook[];

/** Under Vitest, `test.simulate` passes the setting `sequence.hooks`, which the file must not see. */
const sequence = /^--sequence\.hooks=(\w+)$/.exec(process.argv.at(-1)!)?.[1];
if (sequence !== undefined) process.argv.pop();

/** The time for which a test waits for the assertions that it has not awaited. */
const PENDING_MS = 30_000;

/** One for each `describe` that is being evaluated, outermost first. */
let scopes: Scope[] = [[]];
/** Vitest evaluates a `describe` after its parent, and awaits it. */
const deferred: (() => unknown)[] = [];
const finishers: Hook[] = [];
const candidates: { readonly body: Body; readonly scopes: Scope[] }[] = [];

const VARIANTS = ['only', 'failing', 'fails', 'concurrent', 'sequential', 'shuffle'];

/** Gives a function some members, its variants such as `only`, and stand-ins for the rest. */
function withMembers(name: string, call: Body, members: Record<string | symbol, unknown>): unknown {
  const whole: unknown = new Proxy(call, {
    get(_, key) {
      if (Object.hasOwn(members, key)) return members[key];
      return VARIANTS.includes(key as string) ? whole : memberOf(`${name}.`, key);
    },
  });
  return whole;
}

const bodyIn = (args: unknown[]) => args.find((each): each is Body => typeof each === 'function');

function describeSuite(_: unknown, ...args: unknown[]): void {
  const outer = scopes;
  const collect = () => {
    scopes = [...outer, []];
    return bodyIn(args)?.(test);
  };
  if (sequence === undefined) collect();
  else deferred.push(collect);
  scopes = outer;
}

/** A table is a list of rows, or a template whose first line has the names of the columns. */
function rowsOf(table: readonly unknown[], cells: unknown[]): readonly unknown[] {
  if (!('raw' in table)) return table;
  const names = String(table[0]).split('|');
  return Array.from({ length: cells.length / names.length }, (_, row) =>
    Object.fromEntries(names.map((name, i) => [name.trim(), cells[row * names.length + i]])),
  );
}

function forRows(argumentsOf: (row: unknown) => unknown[]) {
  return (table: readonly unknown[], ...cells: unknown[]) =>
    (name: string, ...args: unknown[]) => {
      for (const row of rowsOf(table, cells))
        describeSuite(name, () => bodyIn(args)?.(...argumentsOf(row)));
    };
}

const describe: unknown = withMembers('describe', describeSuite, {
  each: forRows((row) => [row].flat()),
  for: forRows((row) => [row]),
  skipIf: (isSkipped: unknown) => (isSkipped ? inert('describe') : describe),
  runIf: (isRun: unknown) => (isRun ? describe : inert('describe')),
});

const hook = (name: string) => (body: Body, timeoutMs?: number) => {
  const title = `${name} (${formatSite(link.site())})`;
  const isFinisher = name === 'onTestFinished';
  if (chosenTest.phase !== (isFinisher ? 'ended' : 'collecting'))
    reject(title, 'use try and finally, or define an afterEach outside the test');
  (isFinisher ? finishers : scopes.at(-1)!).push({ name, title, body, timeoutMs });
};
const hooks = Object.fromEntries(
  [...REFUSED_HOOKS, 'afterEach', 'afterAll', 'onTestFinished'].map((name) => [name, hook(name)]),
);

const test: unknown = withMembers('test', () => undefined, {
  ...hooks,
  describe,
  suite: describe,
  // The hooks of a derived `test` apply to every test of their suite.
  extend: () => test,
  skipIf: () => test,
  runIf: () => test,
  simulate(name: string, _: unknown, body: Body) {
    if (name === link.services.test) candidates.push({ body, scopes });
  },
});

async function awaitAssertions(): Promise<void> {
  if (pendingAssertions.size === 0) return;
  const limit = new Promise((resolve) => setTimeout(resolve, PENDING_MS));
  await Promise.race([Promise.allSettled(pendingAssertions), limit]);
}

async function runAfterHooks(innermostFirst: readonly Scope[]): Promise<void> {
  const order = sequence ?? (library().assert === undefined ? 'jest' : 'stack');
  const args = order === 'jest' ? undefined : vitestArguments(hooks['onTestFinished']);
  for (const name of ['afterEach', 'afterAll']) {
    for (const scope of innermostFirst) {
      const own = scope.filter((each) => each.name === name);
      if (order === 'parallel') await Promise.all(own.map((each) => runHook(each, args)));
      else for (const each of order === 'stack' ? own.reverse() : own) await runHook(each, args);
    }
    for (const each of finishers.splice(0).reverse()) await runHook(each, args);
  }
  await awaitAssertions();
}

async function collectDeferred(): Promise<void> {
  for (const collect of deferred.splice(0)) {
    await collect();
    await collectDeferred();
  }
}

/** Any other exit code fails the run by itself. */
function rejectEarlyExit(code: number): void {
  if (code === 0) reject('process.exit', 'it would skip the rest of the test and its hooks');
}

async function runChosenTest(): Promise<void> {
  await collectDeferred();
  const [chosen, other] = candidates;
  const name = JSON.stringify(link.services.test);
  if (chosen === undefined)
    return link.unsupported(
      `this file has no test.simulate named ${name}; inside the simulation, its name and its definition cannot depend on process.env`,
    );
  if (other !== undefined)
    link.unsupported(`two tests of test.simulate are named ${name}; give each its own name`);
  const all = chosen.scopes.flat();
  const setup = all.find((each) => REFUSED_HOOKS.includes(each.name))?.title;
  if (setup !== undefined)
    reject(setup, 'move the setup into the test, or into a describe with the tests that need it');
  process.on('exit', rejectEarlyExit);
  try {
    chosenTest.phase = 'running';
    await chosen.body.call(chosenTest.self);
    await awaitAssertions();
    chosenTest.phase = 'ended';
    link.throwIfUnsupported();
    if (all.length > 0) await runAfterHooks(chosen.scopes.toReversed());
  } catch (error) {
    // A listener, such as that of a logger, would swallow the test's failure.
    process.removeAllListeners('uncaughtException');
    throw error;
  }
  process.off('exit', rejectEarlyExit);
  // A test ends with its function, whatever timers and sockets it leaves behind. Only a rejection
  // that it has ignored is reported first.
  setImmediate(() => process.exit(0));
}

const globals = {
  test,
  it: test,
  fit: test,
  describe,
  fdescribe: describe,
  suite: describe,
  expect,
  ...hooks,
  vi: withMembers('vi', () => undefined, { hoisted: (create: Body) => create() }),
  ...Object.fromEntries(['xit', 'xtest', 'xdescribe', 'jest'].map((name) => [name, inert(name)])),
};
Object.assign(globalThis, globals);
// Unlike Node.js, Jest lets a test assign this global.
Object.defineProperty(globalThis, 'crypto', { value: globalThis.crypto, writable: true });

// The bundler keeps the prototype of a CommonJS module's exports, so every import finds something.
const chaiAssert = ({ assert } = library()) => assert && watched(assert);
const others = new Proxy(
  {},
  { get: (_, key) => (key === 'assert' ? chaiAssert() : memberOf('', key)) },
);
module.exports = Object.setPrototypeOf({ ...globals, runChosenTest }, others) as unknown;
