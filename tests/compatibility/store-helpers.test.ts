import { cluster, type CustomStore, runScenario } from '../../src';
import { adaptStore } from '../../src/plugins/definition/custom-store';

const STORE: CustomStore = {
  name: 'idle',
  messages: {},
  invariants: { holds: () => true },
  create: () => ({ onOperation: jest.fn(), onMessage: jest.fn(), inspect: () => 0 }),
};

function fingerprintOf(store: CustomStore): string {
  return runScenario(cluster({ duration: '1s', nodes: 3, replication: {} }, { store })).fingerprint;
}

afterEach(() => jest.restoreAllMocks());

test.each<[string, unknown]>([
  ['memory', new Map()],
  ['problem', 'consensus'],
  ['settleTicks', 500],
  ['assumptions', ['no Byzantine faults']],
  ['sometimes', 0.5],
  ['parameters', { electionTicks: 300 }],
  ['operations', { put: () => 'ok' }],
])('a store of release 0.5 can keep a helper named %s', (key, helper) => {
  jest.spyOn(console, 'warn').mockImplementation();
  const store = { ...STORE, [key]: helper };
  expect(fingerprintOf(store)).toBe(fingerprintOf(STORE));
  expect(adaptStore(store).messages.warnings.join()).toContain(`${key} is ignored`);
  expect(() => adaptStore({ ...store, ownsNode: true })).toThrow(key);
});

test.each([0.5, () => true])(
  'a store with eventual properties can keep %p as sometimes',
  (helper) => {
    const store = { ...STORE, eventually: {}, settleTicks: () => 1, sometimes: helper };
    expect(adaptStore(store).messages.warnings.join()).toContain('sometimes is ignored');
  },
);
