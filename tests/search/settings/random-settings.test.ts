import { problemsIn } from '../../support/yaml-files';
import { randomSettings } from './random-settings';

const texts = Array.from({ length: 300 }, (_, i) => JSON.stringify(randomSettings(i + 1)));

test('every generated setting is a valid scenario', () => {
  expect([...new Set(texts.flatMap(problemsIn))]).toEqual([]);
});

test('the settings are distinct, and each depends only on its number', () => {
  expect(new Set(texts).size).toBe(texts.length);
  expect(JSON.stringify(randomSettings(7))).toBe(texts[6]);
});

test.each([
  '"log"',
  '"lsm"',
  '"n":5',
  '"zones"',
  '"later"',
  '"vector"',
  '"atomic":true',
  '"streamThroughput"',
])('some settings have %s, with and without the preset', (part) => {
  const presets = texts
    .filter((text) => text.includes(part))
    .map((text) => text.includes('preset'));
  expect(new Set(presets).size).toBe(2);
});
