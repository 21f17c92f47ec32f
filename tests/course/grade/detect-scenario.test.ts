import {
  type CourseName,
  scenarioInFileName,
  ScenarioDetector,
  type DetectedScenario,
} from '../../../src/course/grade/detect-scenario';
import { entry } from '../../support/course-logs';
import { REFERENCE_LOGS, REFERENCE_NAMES } from './reference-logs';

function detect(texts: readonly string[], named?: CourseName): DetectedScenario | undefined {
  const detector = new ScenarioDetector();
  for (const text of texts) {
    // One node each, so that failures are of different nodes.
    detector.add(entry(texts.indexOf(text) + 1, 100, text));
  }
  return detector.scenario(named);
}

const FAILURE = 'Node failed at time=100';
const OTHER_FAILURE = 'Node failed at time = 100';

test.each(REFERENCE_NAMES)('detects %s from the content of its log', (name) => {
  const detector = new ScenarioDetector();
  for (const { text } of REFERENCE_LOGS[name].lines) {
    const [, address = '', , ...words] = text.split(' ');
    detector.add({ address, time: 0, text: words.join(' ') });
  }
  // A log does not show whether messages were dropped.
  const expected = name === 'msgdropsinglefailure' ? 'singlefailure' : name;
  expect(detector.scenario(undefined)?.name).toBe(expected);
});

test.each<[string, string[], CourseName | undefined, CourseName | undefined]>([
  [
    'operations take precedence over the file name',
    ['CREATE OPERATION', 'READ OPERATION'],
    'create',
    'read',
  ],
  ['matching ignores case', ['update operation key'], undefined, 'update'],
  ['the name identifies a run that ended before its test', ['CREATE OPERATION'], 'read', 'read'],
  ['the name identifies a run without failures', ['APP'], 'multifailure', 'multifailure'],
  [
    'the name identifies a run with message drops',
    [FAILURE],
    'msgdropsinglefailure',
    'msgdropsinglefailure',
  ],
  [
    'operations of two tests are ambiguous',
    ['READ OPERATION', 'DELETE OPERATION'],
    undefined,
    undefined,
  ],
  ['the name resolves that ambiguity', ['READ OPERATION', 'DELETE OPERATION'], 'delete', 'delete'],
  ['a log without failures or operations is not detected', ['APP'], undefined, undefined],
  [
    'a store log without operations is not a membership log',
    ['APP MP2', FAILURE],
    undefined,
    undefined,
  ],
  ['one failure', [FAILURE], undefined, 'singlefailure'],
  ['two failures', [FAILURE, OTHER_FAILURE], undefined, 'multifailure'],
])('%s', (_, texts, named, expected) => {
  expect(detect(texts, named)?.name).toBe(expected);
});

test('a repeated failure line counts as one failure', () => {
  const detector = new ScenarioDetector();
  detector.add(entry(4, 100, FAILURE));
  detector.add(entry(4, 100, FAILURE));
  expect(detector.scenario(undefined)?.name).toBe('singlefailure');
});

test('gives the reason for the detection', () => {
  expect(detect(['READ OPERATION'])?.why).toBe('it has READ operations');
  expect(detect(['CREATE OPERATION'])?.why).toBe('it has only CREATE operations');
  expect(detect([FAILURE])?.why).toContain('--scenario');
  expect(detect([FAILURE], 'singlefailure')?.why).toBe('the file name says so');
});

test.each<[string, CourseName | undefined]>([
  ['dbg.read.log', 'read'],
  ['READ', 'read'],
  ['02_update-dbg.log', 'update'],
  ['msgdropsinglefailure', 'msgdropsinglefailure'],
  ['dbg.log', undefined],
  ['readme.log', undefined],
  ['create-read.log', undefined],
])('the file name %s implies scenario %s', (name, scenario) => {
  expect(scenarioInFileName(name)).toBe(scenario);
});
