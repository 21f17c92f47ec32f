/** Bundles a Jest or Vitest file as a program, with a stand-in for its test runner. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { testModulePath } from './runtime-bundles';

const REPLACED = ['ringsim', 'ringsim/jest', 'ringsim/vitest', '@jest/globals', 'vitest'];

/** Each package is a dependency of the one before it, which matters if they are not hoisted. */
const TO_EXPECT = ['jest', '@jest/core', 'jest-runtime', '@jest/globals', '@jest/expect', 'expect'];

/** Returns the files that take the place of modules. */
export function testAliases(file: string): Record<string, string> {
  const usesVitest = /['"](ringsim\/)?vitest['"]/.test(readFileSync(file, 'utf8'));
  return {
    ...Object.fromEntries(REPLACED.map((name) => [name, testModulePath('runner')])),
    'ringsim-expect':
      (usesVitest ? undefined : (findJestExpect(file) ?? findJestExpect(__filename))) ??
      testModulePath('vitest-expect'),
  };
}

/** Wraps the statement that evaluates the test file. */
export function aroundTestFile(statement: string): string {
  return `import $runner from 'ringsim/jest'; ${statement}; await $runner.runChosenTest()`;
}

/** Jest may be installed beside ringsim, whose peer it is, and not beside the test. */
function findJestExpect(file: string): string | undefined {
  try {
    return TO_EXPECT.reduce((from, name) => createRequire(from).resolve(name), file);
  } catch {
    return undefined;
  }
}
