import { tuneForRun } from '../../../src/cli/process/tune-engine';
import { scenarioOf } from '../../support/yaml-files';

const withKeys = (count: number) =>
  scenarioOf(`duration: 10s
cluster: { nodes: 3, replication: { n: 3 } }
workload: { clients: 1, ratePerClient: 1/s, keys: { count: ${count}, preload: true } }`);

const setFlag = jest.spyOn(
  jest.requireActual<typeof import('node:v8')>('node:v8'),
  'setFlagsFromString',
);
beforeEach(() => setFlag.mockReset().mockImplementation(() => undefined));
afterAll(() => {
  setFlag.mockRestore();
});

test('a small run keeps the flags of V8, so that it saves its bytecode', () => {
  tuneForRun(withKeys(100));
  expect(setFlag).not.toHaveBeenCalled();
});

test('a run with many keys limits the growth of the heap', () => {
  tuneForRun(withKeys(100_000));
  expect(setFlag.mock.calls.join()).toMatch(/^--heap-growing[^,]*$/);
});
