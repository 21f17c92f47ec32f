import { CASES } from '../../../src/application/conformance/cases';
import { scenarioOfCase } from '../../../src/application/conformance/conformance';
import { PROTOCOLS } from '../../../src/membership/protocols';
import { PROTOCOL_NAMES, failedCases } from '../support/conformance-runs';

/** protocols.slow.ts runs 200 seeds. */
const SEEDS = 1;

test.each(PROTOCOL_NAMES)('%s passes every case', (protocol) => {
  expect(failedCases(protocol, SEEDS)).toEqual([]);
});

test('every case has a unique name and a description', () => {
  const names = CASES.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(CASES.filter(({ what }) => what === '')).toEqual([]);
});

test('the loss case forbids false removals only if the protocol guarantees none', () => {
  const loss = CASES.find(({ name }) => name === 'loss')!;
  const checksOf = (protocol: string) =>
    scenarioOfCase(loss, protocol, PROTOCOLS, '1').expect.map(({ check }) => check);
  expect(checksOf('heartbeat')).toContain('noFalseRemovals');
  expect(checksOf('swim')).not.toContain('noFalseRemovals');
});
