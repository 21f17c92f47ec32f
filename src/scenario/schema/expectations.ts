/** Converts `expect` and `expectFailure` between their file form and their `Scenario` form. */

import * as z from 'zod';
import type { Expectation } from '../model/expectation';
import { needsStore } from '../model/check-traits';
import { describeUnknownHost } from '../validate/assertions';
import { parameterProblems } from '../validate/expectation';
import { CHECKS } from './keys/checks';
import type { TickFormatter } from './core/value-kind';
import { word } from './core/scalar-kinds';
import type { Path } from './core/tree';
import { map } from './core/zod-containers';
import { type BuildContext, STORE_HINT, STORE_PATH } from './core/build-context';

type CheckName = Expectation['check'];
/** A map from a check's name to its parameters. */
type Parameters = Readonly<Partial<Record<CheckName, object | undefined>>>;

const names = Object.keys(CHECKS) as CheckName[];
const schemas = Object.fromEntries(
  Object.entries(CHECKS).map(([name, { schema }]) => [name, schema]),
);

export const expectationSchema = z.union([
  word('A check without parameters.', names).schema,
  map({}, schemas, [{ what: 'check', keys: names, atLeast: 1 }]),
]);

export type ExpectationDocument = CheckName | Parameters;

interface LocatedCheck {
  readonly path: Path;
  readonly check: CheckName;
  readonly parameters: object;
}

type ListName = 'expect' | 'expectFailure';
type Lists<T> = Readonly<Record<ListName, readonly T[]>>;

/**
 * Builds the checks listed under `expect` and `expectFailure`. Reports an error if a check appears
 * twice, in the same list or in both.
 */
export function buildExpectations(
  documents: Lists<ExpectationDocument>,
  setting: BuildContext,
): Lists<Expectation> {
  const expect = locateChecks(documents, 'expect');
  const expectFailure = locateChecks(documents, 'expectFailure');
  rejectDuplicates([...expect, ...expectFailure], setting);
  const build = (each: LocatedCheck) => buildExpectation(each, setting);
  return { expect: expect.map(build), expectFailure: expectFailure.map(build) };
}

/** Converts a check to its scenario file form: its name alone, or a map if it has parameters. */
export function writeExpectation(
  { check, ...built }: Expectation,
  inWords: TickFormatter,
): unknown {
  const parameters = CHECKS[check].write(built, inWords) as object;
  return Object.keys(parameters).length === 0 ? check : { [check]: parameters };
}

function locateChecks(documents: Lists<ExpectationDocument>, name: ListName): LocatedCheck[] {
  return documents[name].map((document, i) => {
    const content: Parameters = typeof document === 'string' ? { [document]: {} } : document;
    const [check, parameters = {}] = Object.entries(content)[0]!;
    return { path: [name, i], check: check as CheckName, parameters };
  });
}

/**
 * Fields of parsed values that do not affect a check's meaning, ignored when finding duplicates.
 */
const IGNORED_FIELDS = ['path', 'text', 'min', 'max', 'after'];

function rejectDuplicates(all: readonly LocatedCheck[], { values }: BuildContext): void {
  const seen = new Map<string, Path>();
  for (const { path, check, parameters } of all) {
    const content = JSON.stringify([check, parameters], (key, value: unknown) =>
      IGNORED_FIELDS.includes(key) ? undefined : value,
    );
    const twin = seen.get(content);
    if (twin !== undefined)
      values.report(path, `${check} is listed twice with the same parameters`, twin);
    seen.set(content, twin ?? path);
  }
}

function buildExpectation(
  { path, check, parameters }: LocatedCheck,
  setting: BuildContext,
): Expectation {
  const { values, hasStore } = setting;
  values.name(path, check);
  if (needsStore(check) && !hasStore) {
    values.report(path, `${check} needs a store: ${STORE_HINT}`, STORE_PATH);
  }
  const { required } = CHECKS[check];
  const built = CHECKS[check].build(parameters, setting, [...path, check]);
  const expectation = { check, ...built } as Expectation;
  // The schema cannot detect missing parameters when a file gives only the check's name.
  if (required.every((key) => key in parameters)) reportParameters(path, expectation, setting);
  else values.report(path, `${check} needs ${required.map((key) => `\`${key}\``).join(' and ')}`);
  return expectation;
}

function reportParameters(listed: Path, expectation: Expectation, setting: BuildContext): void {
  const { values } = setting;
  const problems = parameterProblems(expectation, {
    ...setting,
    describeMissingHost: (address) => describeUnknownHost(address, setting),
    hintOf: (name, names) => values.hintOf(name, names),
  });
  for (const { path, text } of problems) {
    const place = path.length === 0 ? listed : [...listed, expectation.check, ...path];
    values.report(place, text, path[0] === 'operation' ? ['workload', 'operations'] : undefined);
  }
}
