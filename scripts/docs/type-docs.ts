/** Generates the tables of `docs/reference/results.md` from types and their docstrings. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as ts from 'typescript';
import { EVENT_LEVELS } from '../../src/history/history';
import { RENAMED_EVENTS } from '../../src/host/base/events';

interface Field {
  readonly name: string;
  readonly type: string;
  readonly description: string;
}

type Declared = ts.InterfaceDeclaration | ts.ClassDeclaration;
type Member =
  | ts.PropertySignature
  | ts.PropertyDeclaration
  | ts.GetAccessorDeclaration
  | ts.ParameterDeclaration;

/** Matches a generated table, between `<!-- fields of Run in FILE -->` and `<!-- end -->`. */
const FIELDS = /(<!-- fields of (\w+) in (\S+) -->\n)[^]*?(<!-- end -->)/g;
const EVENTS = /(<!-- events -->\n)[^]*?(<!-- end -->)/;

const PRODUCTION_EVENTS = /(<!-- production events -->\n)[^]*?(<!-- end -->)/;
/** Ends the first sentence of the docstring of an event that only the production node has. */
const PRODUCTION_ONLY = ' (production preset only)';

const EVENT_FILES = ['src/history/event.ts', 'src/scenario/model/app-events.ts'];

/** Base types whose fields are common to all events, and are left out of the table. */
const BASES = ['EventBase', 'NodeEvent', 'EventOnMember'];

/**
 * Returns the document with its tables regenerated.
 * @param root the root directory of the project
 * @throws Error if a marker names a type that its file does not declare
 */
export function withTypes(document: string, root: string): string {
  const typesIn = (file: string) => declaredIn(join(root, file));
  const fields = document.replace(
    FIELDS,
    (_, begin: string, name: string, file: string, end: string) => {
      const types = typesIn(file);
      if (!types.has(name)) throw new Error(`${file} does not declare ${name}`);
      const rows = fieldsOf(name, types).map((field) => [`\`${field.name}\``, field.description]);
      return `${begin}\n${table([['Field', 'Description'], ...rows])}\n${end}`;
    },
  );
  const rows = eventRows(new Map(EVENT_FILES.flatMap((file) => [...typesIn(file)])));
  const tablesOf = (isProduction: boolean) => (_: string, begin: string, end: string) => {
    const tables = Object.keys(EVENT_LEVELS).flatMap((level) => {
      const own = rows
        .filter(([of, , text]) => of === level && text!.includes(PRODUCTION_ONLY) === isProduction)
        .map((row) => row.slice(1).map((cell) => cell.replace(PRODUCTION_ONLY, '')));
      if (own.length === 0) return [];
      return `### Level \`${level}\`\n\n${table([['Kind', 'Description', 'Fields'], ...own])}`;
    });
    return `${begin}\n${tables.join('\n')}\n${end}`;
  };
  return fields.replace(EVENTS, tablesOf(false)).replace(PRODUCTION_EVENTS, tablesOf(true));
}

/** Returns the level, kinds, description and fields of each event type. */
function eventRows(types: ReadonlyMap<string, Declared>): string[][] {
  return [...types].flatMap(([name, type]) => {
    const fields = fieldsOf(name, types);
    const kinds = [
      ...(fields.find((field) => field.name === 'kind')?.type ?? '').matchAll(/'(\w+)'/g),
    ]
      .map(([, kind]) => kind!)
      .filter((kind) => RENAMED_EVENTS[kind] === undefined);
    if (kinds.length === 0) return [];
    const [level] = Object.entries(EVENT_LEVELS).find(([, known]) =>
      known.some((kind) => kind === kinds[0]),
    )!;
    const others = fields
      .filter((field) => field.name !== 'kind')
      .map((field) => `\`${field.name}\``);
    return [
      [level, kinds.map((kind) => `\`${kind}\``).join(', '), summaryOf(type), others.join(', ')],
    ];
  });
}

function declaredIn(file: string): ReadonlyMap<string, Declared> {
  const text = readFileSync(file, 'utf8');
  const { statements } = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const types = statements.filter(
    (node): node is Declared => ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node),
  );
  return new Map(types.map((type) => [type.name!.text, type]));
}

/** Returns the fields of a type, inherited ones first, without those of `BASES`. */
function fieldsOf(name: string, types: ReadonlyMap<string, Declared>): Field[] {
  const type = types.get(name);
  if (type === undefined || BASES.includes(name)) return [];
  const own = membersOf(type).map((member): Field => {
    const written = (member.type?.getText() ?? '').replace(/\breadonly /g, '').replace(/\s+/g, ' ');
    return { name: member.name.getText(), type: written, description: docOf(member) };
  });
  const inherited = (type.heritageClauses ?? [])
    .flatMap((clause) => (clause.token === ts.SyntaxKind.ExtendsKeyword ? [...clause.types] : []))
    // Treats `Omit<X, 'kind'>` as X, because the subtype redeclares the omitted field.
    .flatMap((base) => fieldsOf((base.typeArguments?.[0] ?? base.expression).getText(), types))
    .filter((field) => own.every((other) => other.name !== field.name));
  return [...inherited, ...own];
}

/** Returns the public properties and getters. */
function membersOf(type: Declared): readonly Member[] {
  if (ts.isInterfaceDeclaration(type)) return type.members.filter(ts.isPropertySignature);
  return type.members.flatMap((member): readonly Member[] => {
    if (ts.isConstructorDeclaration(member)) return member.parameters.filter(isPublic);
    const isRead = ts.isPropertyDeclaration(member) || ts.isGetAccessor(member);
    return isRead && !isPrivate(member) ? [member] : [];
  });
}

function isPublic(parameter: ts.ParameterDeclaration): boolean {
  return (parameter.modifiers?.length ?? 0) > 0 && !isPrivate(parameter);
}

function isPrivate(node: ts.Declaration): boolean {
  const isInternal = ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');
  return isInternal || (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0;
}

/** Returns the first sentence of the docstring. The others describe fields, like the API reference. */
function summaryOf(node: ts.Node): string {
  return docOf(node).replace(/\. .*/, '.');
}

/** Returns the docstring on a single line. */
function docOf(node: ts.Node): string {
  const doc = ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc);
  return (ts.getTextOfJSDocComment(doc?.comment) ?? '').replace(/\s+/g, ' ');
}

function table([head = [], ...rows]: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map(escapeCell).join(' | ')} |\n`;
  return [line(head), `|${'---|'.repeat(head.length)}\n`, ...rows.map(line)].join('');
}

function escapeCell(text: string): string {
  return text.replaceAll('|', '\\|');
}
