/**
 * Takes the place of Jest, Vitest and ringsim while a client evaluates a test file. It collects the
 * functions of `test.simulate`, and runs only the chosen one.
 */

import { formatSite } from '../../runtime/process-types';
import { link } from '../../runtime/modules/link';
import { expect, pendingAssertions } from './expect';
import { chosenTest, inert, memberOf, reject } from './inert';

type Body = (...args: unknown[]) => unknown;

/** The hooks of a `describe`: the names of those that prepare a test, and those of `afterEach`. */
interface Scope {
  readonly before: string[];
  readonly after: Body[];
}

/** The time for which a test waits for the assertions that it has not awaited. */
const PENDING_MS = 30_000;

/** One for each `describe` that is being evaluated, outermost first. */
let scopes: Scope[] = [{ before: [], after: [] }];
const candidates: { readonly body: Body; readonly scopes: Scope[] }[] = [];

const VARIANTS: readonly unknown[] = ['only', 'failing', 'fails', 'concurrent', 'sequential'];

/** Gives a function some members, its variants such as `only`, and stand-ins for the rest. */
function withMembers(name: string, call: Body, members: Record<string | symbol, unknown>): unknown {
  const whole: unknown = new Proxy(call, {
    get(_, key) {
      if (Object.hasOwn(members, key)) return members[key];
      return VARIANTS.includes(key) ? whole : memberOf(`${name}.`, key);
    },
  });
  return whole;
}

const test = withMembers('test', () => undefined, {
  simulate(name: string, _: unknown, body: Body) {
    if (name === link.services.test) candidates.push({ body, scopes });
  },
});

function describeSuite(...args: unknown[]): void {
  const outer = scopes;
  scopes = [...outer, { before: [], after: [] }];
  (args.find((each, i) => i > 0 && typeof each === 'function') as Body | undefined)?.();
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
    (name: string, define: Body) => {
      for (const row of rowsOf(table, cells))
        describeSuite(name, () => define(...argumentsOf(row)));
    };
}

const describe: unknown = withMembers('describe', describeSuite, {
  each: forRows((row) => [row].flat()),
  for: forRows((row) => [row]),
  skipIf: (isSkipped: unknown) => (isSkipped ? inert('describe') : describe),
  runIf: (isRun: unknown) => (isRun ? describe : inert('describe')),
});

const hook = (name: string) => () => {
  scopes.at(-1)!.before.push(`${name} (${formatSite(link.site())})`);
};

/** Collects the stack frames that use `process.env`, which lacks the test runner's variables. */
function watchEnvironment(): ReadonlySet<string | undefined> {
  const frames = new Set<string | undefined>();
  let { env } = process;
  Object.defineProperty(process, 'env', {
    get() {
      frames.add(new Error().stack?.split('\n')[1]);
      return env;
    },
    set: (given: typeof env) => void (env = given),
  });
  return frames;
}

/**
 * Runs a hook for its checks alone. It may also use what exists only outside the simulation, where
 * the test runner calls it too, so the errors that this causes do not count.
 */
async function runChecksOf(afterEach: Body): Promise<void> {
  const envReaders = watchEnvironment();
  try {
    await afterEach(inert('context'));
  } catch (error) {
    const { name, code, message, stack = '' } = Object(error) as NodeJS.ErrnoException;
    if (stack.split('\n').some((frame) => envReaders.has(frame))) return;
    const isOwn = name === 'Error' && code === undefined && !message.includes('Matcher error');
    if (isOwn || name === 'AssertionError' || 'matcherResult' in Object(error)) throw error;
  }
}

async function runChosenTest(): Promise<void> {
  const [chosen, other] = candidates;
  const name = JSON.stringify(link.services.test);
  if (chosen === undefined)
    return link.unsupported(
      `this file has no test.simulate named ${name}; inside the simulation, its name and its definition cannot depend on process.env`,
    );
  if (other !== undefined)
    link.unsupported(`two tests of test.simulate are named ${name}; give each its own name`);
  const [before] = chosen.scopes.flatMap((scope) => scope.before);
  if (before !== undefined)
    reject(before, 'move the setup into the test, or into a describe with the tests that need it');
  chosenTest.isRunning = true;
  await chosen.body();
  if (pendingAssertions.size > 0) {
    const limit = new Promise((resolve) => setTimeout(resolve, PENDING_MS));
    await Promise.race([Promise.allSettled(pendingAssertions), limit]);
  }
  const hooks = chosen.scopes.toReversed().flatMap((scope) => scope.after);
  chosenTest.isRunning = false;
  link.callHost(() => {
    link.services.testEnded();
  });
  for (const afterEach of hooks) await runChecksOf(afterEach);
  // A test ends with its function, whatever timers and sockets it leaves behind. Only a rejection
  // that it has ignored is reported first.
  setImmediate(() => process.exit(0));
}

const globals = {
  ...{ test, it: test, fit: test, describe, fdescribe: describe, expect },
  ...{ beforeAll: hook('beforeAll'), beforeEach: hook('beforeEach') },
  afterEach: (body: Body) => void scopes.at(-1)!.after.push(body),
  ...Object.fromEntries(
    ['afterAll', 'xit', 'xtest', 'xdescribe', 'jest', 'vi'].map((name) => [name, inert(name)]),
  ),
};
Object.assign(globalThis, globals);
// Unlike Node.js, Jest lets a test assign this global.
Object.defineProperty(globalThis, 'crypto', { value: globalThis.crypto, writable: true });

// The bundler keeps the prototype of a CommonJS module's exports, so every import finds something.
const others = new Proxy({}, { get: (_, key) => memberOf('', key) });
module.exports = Object.setPrototypeOf({ ...globals, runChosenTest }, others) as unknown;
