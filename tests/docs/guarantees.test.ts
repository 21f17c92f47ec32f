/** The table in limits.md names real checks, and scenarios whose searches evaluate them. */

import { existsSync, readFileSync } from 'node:fs';
import { generateScenario } from '../../src/search/generate/generate-scenario';
import { scenarioOf } from '../support/yaml-files';

const page = readFileSync('docs/reference/limits.md', 'utf8');

function section(title: string): string {
  return page.split(/^## /m).find((text) => text.startsWith(title))!;
}

const rows = section('How the guarantees are tested')
  .split('\n')
  .filter((line) => line.startsWith('|'))
  .slice(2)
  .map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );

function namesIn(cell: string): string[] {
  return [...cell.matchAll(/`([^`]+)`/g)].map(([, name]) => name!);
}

const searched = rows.filter(([, checks]) => checks !== 'None');
const unsearched = rows.filter(([, checks]) => checks === 'None');

test.each(searched)('a search tests "%s" as the table says', (_, checks, scenarios) => {
  expect(namesIn(checks)).not.toEqual([]);
  expect(namesIn(scenarios)).not.toEqual([]);
  for (const file of namesIn(scenarios)) {
    const scenario = scenarioOf(readFileSync(file, 'utf8'));
    const evaluated = ['1', '2', '3', '4'].flatMap((seed) =>
      generateScenario(scenario, seed).expect.map(({ check }) => check),
    );
    expect(evaluated).toEqual(expect.arrayContaining(namesIn(checks)));
  }
});

test.each(unsearched)('"%s" has no check, and names its tests', (_, __, tests) => {
  const found = namesIn(tests).map(
    (file) => /\.(test|integration)\.ts$/.test(file) && existsSync(file),
  );
  expect(new Set(found)).toEqual(new Set([true]));
});

test('the table has a row for each guarantee', () => {
  const [guarantees = ''] = section('Linearizability').split('Without `replication.atomic`');
  const listed = [...guarantees.matchAll(/^- \*\*([^*.]+)/gm)].map(([, name]) => name!);
  expect(listed).toContain('Locks');
  const names = ['Durability', 'Linearizability', ...listed];
  expect(names.filter((name) => !rows.some(([row]) => row!.startsWith(name)))).toEqual([]);
});
