/** The messages, events or disk records that a plug-in declares. */

import type { Field } from '../../host/base/fields';
import { ANY_FIELDS, Catalog, type Kinded } from '../../host/base/message';
import { checkOf, checkOfFields, type FieldProblem } from './field-types';

/** Declarations by kind, which have passed validation. */
export type DeclarationTable = Readonly<
  Record<
    string,
    {
      readonly number: number;
      readonly fields: Readonly<Record<string, Field<unknown>>>;
      readonly [ANY_FIELDS]?: Field<unknown>;
    }
  >
>;

export function catalogOf(table: DeclarationTable): Catalog {
  return Catalog.of(table);
}

export function describeProblems({ kind }: Kinded, problems: readonly FieldProblem[]): string {
  return problems.map(({ path, text }) => `${kind}${path} ${text}`).join('; ');
}

export class Declarations {
  readonly catalog: Catalog;
  readonly names: readonly string[];
  private readonly checks: ReadonlyMap<string, ReturnType<typeof checkOfFields>>;

  constructor(
    private readonly noun: 'message' | 'event' | 'record',
    table: DeclarationTable,
  ) {
    this.catalog = catalogOf(table);
    this.names = Object.keys(table);
    this.checks = new Map(
      Object.entries(table).map(([name, { fields, [ANY_FIELDS]: anyFields }]) => [
        name,
        anyFields ? checkOf(anyFields) : checkOfFields(fields, 'kind'),
      ]),
    );
  }

  /** @throws TypeError if the value's kind is not declared */
  problemsOf(value: Kinded): readonly FieldProblem[] {
    const { noun } = this;
    const check = this.checks.get(value.kind);
    if (check !== undefined) return check(value);
    throw new TypeError(`the ${noun} kind ${value.kind} is not declared; add it to \`${noun}s\``);
  }

  /** @throws TypeError unless the value matches its declaration */
  require(value: Kinded): void {
    const problems = this.problemsOf(value);
    if (problems.length > 0) throw new TypeError(describeProblems(value, problems));
  }
}
