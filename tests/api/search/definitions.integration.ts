/** `searchScenario` with a plug-in's definition in place of a scenario. */

import {
  cluster,
  type fields,
  keyValueStore,
  membershipProtocol,
  searchScenario,
} from '../../../src/index';

const messages = { ping: {} };
const store = keyValueStore({
  name: 'invents',
  messages,
  ownsNode: true,
  create: () => ({
    onMessage: jest.fn(),
    onOperation: (_, respond) => {
      respond('ok', 'invented');
    },
  }),
});
const protocol = membershipProtocol({
  name: 'deaf',
  messages,
  noticeTicks: () => 1000,
  create: () => ({ onMessage: jest.fn() }),
});
const refusing = keyValueStore({
  name: 'refuses',
  messages,
  create: () => ({
    onMessage: jest.fn(),
    onOperation: (_, respond) => {
      respond('refused');
    },
  }),
});
const factory = (given: { fields: typeof fields }) => ({
  ...protocol,
  messages: { ping: { fields: { round: given.fields.counter } } },
});

test.each([
  ['a store', store, 'readsWereWritten'],
  ['a protocol', protocol, 'viewsAgree'],
  ["a module's exports", { default: protocol } as never, 'viewsAgree'],
  ['a function of `fields`', factory as never, 'viewsAgree'],
  ['a store on a protocol', { protocol, store: refusing }, 'viewsAgree'],
])('a search takes %s', (_, definition, check) => {
  expect(() => {
    searchScenario(definition, { shrink: false });
  }).toThrow(check);
});

test('a search without options runs 100 seeds', () => {
  const info = jest.spyOn(console, 'info').mockImplementation();
  const seeds = new Set<string>();
  const faults = [{ at: '20ms', crash: 'n2' }] as const;
  const scenario = cluster({ duration: '30ms', nodes: 2, faults, expect: ['noFalseRemovals'] });
  searchScenario(({ seed }) => {
    seeds.add(seed);
    return scenario;
  });
  expect(seeds.size).toBe(100);
  info.mockRestore();
});
