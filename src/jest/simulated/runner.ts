/**
 * Takes the place of Jest, Vitest and ringsim while a client evaluates a test file. It collects the
 * functions of `test.simulate`, and runs only the chosen one.
 */

import { formatSite } from '../../runtime/process-types';
import { link } from '../../runtime/modules/link';
import { expect } from './expect';
import { chosenTest, inert, memberOf, reject } from './inert';

type Body = (...args: unknown[]) => unknown;

/** For each `describe` that is being evaluated, outermost first, its hooks that prepare a test. */
let scopes: string[][] = [[]];
const candidates: { readonly body: Body; readonly scopes: string[][] }[] = [];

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
  scopes = [...outer, []];
  (args.find((each, i) => i > 0 && typeof each === 'function') as Body | undefined)?.();
  scopes = outer;
}

const describe: unknown = withMembers('describe', describeSuite, {
  each: (rows: readonly unknown[]) => (name: string, define: Body) => {
    for (const row of rows) describeSuite(name, () => define(...[row].flat()));
  },
  skipIf: (isSkipped: unknown) => (isSkipped ? inert('describe') : describe),
  runIf: (isRun: unknown) => (isRun ? describe : inert('describe')),
});

const hook = (name: string) => () => {
  scopes.at(-1)!.push(`${name} (${formatSite(link.site())})`);
};

async function runChosenTest(): Promise<void> {
  const [chosen, other] = candidates;
  const name = JSON.stringify(link.services.test);
  if (chosen === undefined)
    return link.unsupported(
      `this file has no test.simulate named ${name}; inside the simulation, its name and its definition cannot depend on process.env`,
    );
  if (other !== undefined)
    link.unsupported(`two tests of test.simulate are named ${name}; give each its own name`);
  const [before] = chosen.scopes.flat();
  if (before !== undefined)
    reject(before, 'move the setup into the test, or into a describe with the tests that need it');
  chosenTest.isRunning = true;
  await chosen.body();
  // A test ends with its function, whatever timers and sockets it leaves behind.
  process.exit(0);
}

const globals = {
  ...{ test, it: test, fit: test, describe, fdescribe: describe, expect },
  ...{ beforeAll: hook('beforeAll'), beforeEach: hook('beforeEach') },
  ...Object.fromEntries(
    ['afterAll', 'afterEach', 'xit', 'xtest', 'xdescribe', 'jest', 'vi'].map((name) => [
      name,
      inert(name),
    ]),
  ),
};
Object.assign(globalThis, globals);

// The bundler keeps the prototype of a CommonJS module's exports, so every import finds something.
const others = new Proxy({}, { get: (_, key) => memberOf('', key) });
module.exports = Object.setPrototypeOf({ ...globals, runChosenTest }, others) as unknown;
