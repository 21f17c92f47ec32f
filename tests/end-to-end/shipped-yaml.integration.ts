import { basename } from 'node:path';
import { differences } from './support/differences';
import { DOCUMENTS, readDocument } from '../support/documents';
import { scenarioOf, SHIPPED_TWINS, SHIPPED_YAML } from '../support/yaml-files';
import { unmet } from '../support/shipped-runs';

const DOCS = DOCUMENTS.map(readDocument).join('\n');

/** Keeps the scenarios that the docs name, and their twins. shipped-yaml.slow.ts runs them all. */
function documented(shipped: typeof SHIPPED_YAML): typeof SHIPPED_YAML {
  return shipped.filter(([name]) => new RegExp(`(testcases/|\`)${basename(name)}`).test(DOCS));
}

test('at least 12 scenarios are shipped', () => {
  expect(SHIPPED_YAML.length).toBeGreaterThanOrEqual(12);
});

test.each(documented(SHIPPED_YAML))('%s meets its expectations', (_, text) => {
  expect(unmet(text, '1')).toEqual([]);
});

test('at least six twins are shipped', () => {
  expect(SHIPPED_TWINS.length).toBeGreaterThanOrEqual(6);
});

describe.each(SHIPPED_TWINS)('the twin %s', (name, text) => {
  const wrong = scenarioOf(text);
  const right = scenarioOf(SHIPPED_YAML.find(([of]) => `twins/${of}` === name)![1]);

  test('differs from the original scenario in one protocol setting', () => {
    const { expect: hold, expectFailure, name: title, ...rest } = right;
    expect([hold.length > 0, expectFailure.length, title]).toEqual([true, 0, expect.any(String)]);
    const changed = differences(rest, {
      ...wrong,
      expect: undefined,
      expectFailure: undefined,
      name: undefined,
    });
    expect(changed).toHaveLength(1);
    expect(changed[0]).toMatch(/^cluster\.(membership|store)\./);
  });

  test("expects exactly one of the original's checks to fail", () => {
    const both = [...wrong.expect, ...wrong.expectFailure];
    expect(wrong.expectFailure).toHaveLength(1);
    for (const expectation of both) expect(right.expect).toContainEqual(expectation);
  });
});

test.each(documented(SHIPPED_TWINS))('%s fails that check and no other', (_, text) => {
  expect(unmet(text, '1')).toEqual([]);
});
