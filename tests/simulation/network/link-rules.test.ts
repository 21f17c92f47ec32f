import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { LinkRules } from '../../../src/simulation/network/link-rules';
import {
  cutBetween,
  type LinkRule,
  type LinkSettings,
} from '../../../src/simulation/network/links';
import type { FilteredMessage } from '../../../src/simulation/network/message-filter';
import { constant } from '../../support/toy-protocol';
import { scaledTrials } from '../../support/trials';

const settings: LinkSettings = {
  delay: constant(1),
  loss: 0,
  duplicate: 0,
  reorder: 0,
  capacity: Infinity,
  bandwidth: Infinity,
  cut: false,
  hold: false,
};

const PING = { kind: 'ping' };
const ACK = { kind: 'ack' };

/** Returns the links among four nodes that a partition cuts. `12` is the link from 1 to 2. */
function cuts(groups: readonly (readonly number[])[], oneWay: boolean): string[] {
  const rules = new LinkRules();
  cutBetween(groups, oneWay).forEach((rule, i) => {
    rules.add(`rule ${i}`, rule);
  });
  const nodes = [1, 2, 3, 4];
  const links = nodes.flatMap((from) => nodes.map((to) => [from, to] as const));
  return links
    .filter(([from, to]) => rules.applyTo(settings, from, to, PING).cut)
    .map(([from, to]) => `${from}${to}`);
}

describe('a rule', () => {
  test('applies to the directed links from its senders to its receivers', () => {
    const rules = new LinkRules();
    rules.add('slow', { from: [1, 2], to: [2, 3], loss: 0.5 });
    const lossOf = (from: number, to: number) => rules.applyTo(settings, from, to, PING).loss;
    expect([lossOf(1, 2), lossOf(1, 3), lossOf(2, 3), lossOf(2, 2)]).toEqual([0.5, 0.5, 0.5, 0.5]);
    expect([lossOf(2, 1), lossOf(3, 1), lossOf(3, 2), lossOf(1, 1)]).toEqual([0, 0, 0, 0]);
  });

  test('can be limited to some message kinds', () => {
    const rules = new LinkRules();
    rules.add('deaf', { from: 'all', to: 'all', messages: ['ack'], loss: 1 });
    rules.add('slow', { from: 'all', to: 'all', loss: 0.5 });
    rules.add('deaf again', { from: 'all', to: 'all', messages: ['ack'], loss: 1 });
    const lossOf = (message: FilteredMessage) => rules.applyTo(settings, 1, 2, message).loss;
    expect([lossOf(PING), lossOf(ACK)]).toEqual([0.5, 1]);
    rules.remove('deaf again');
    expect([lossOf(PING), lossOf(ACK)]).toEqual([0.5, 0.5]);
  });

  test('can apply to all senders or all receivers', () => {
    const rules = new LinkRules();
    rules.add('from all', { from: 'all', to: [1], loss: 0.5 });
    rules.add('to all', { from: [1], to: 'all', duplicate: 0.5 });
    expect(rules.applyTo(settings, 9, 1, PING)).toEqual({ ...settings, loss: 0.5 });
    expect(rules.applyTo(settings, 1, 9, PING)).toEqual({ ...settings, duplicate: 0.5 });
    expect(rules.applyTo(settings, 1, 1, PING)).toEqual({ ...settings, loss: 0.5, duplicate: 0.5 });
  });

  test('changes only the settings that it specifies', () => {
    const changes: LinkSettings = {
      delay: constant(9),
      loss: 0.1,
      duplicate: 0.2,
      reorder: 0.3,
      capacity: 5,
      bandwidth: 1_000,
      cut: true,
      hold: true,
    };
    for (const [field, value] of Object.entries(changes)) {
      const rules = new LinkRules();
      rules.add('one', { from: [1], to: [2], [field]: value as never });
      expect(rules.applyTo(settings, 1, 2, PING)).toEqual({ ...settings, [field]: value as never });
    }
  });

  test('returns the same settings object for links that it does not match', () => {
    const rules = new LinkRules();
    expect(rules.applyTo(settings, 1, 2, PING)).toBe(settings);
    rules.add('one', { from: [1], to: [2], cut: true });
    expect(rules.applyTo(settings, 2, 1, PING)).toBe(settings);
  });
});

describe('overlapping rules', () => {
  test('the later rule wins for each field, including values of 0 and false', () => {
    const rules = new LinkRules();
    rules.add('early', { from: 'all', to: 'all', loss: 0.5, cut: true, capacity: 3 });
    rules.add('late', { from: [1], to: 'all', loss: 0, cut: false });
    expect(rules.applyTo(settings, 1, 2, PING)).toEqual({ ...settings, capacity: 3 });
    expect(rules.applyTo(settings, 2, 1, PING)).toMatchObject({
      loss: 0.5,
      cut: true,
      capacity: 3,
    });
  });

  test('removing either rule leaves the other in effect', () => {
    const rules = new LinkRules();
    rules.add('early', { from: 'all', to: 'all', loss: 0.5, reorder: 0.5 });
    rules.add('late', { from: [1], to: [2], loss: 0.1 });
    rules.remove('late');
    expect(rules.applyTo(settings, 1, 2, PING)).toEqual({ ...settings, loss: 0.5, reorder: 0.5 });
    rules.add('late', { from: [1], to: [2], loss: 0.1 });
    rules.remove('early');
    expect(rules.applyTo(settings, 1, 2, PING)).toEqual({ ...settings, loss: 0.1 });
    rules.remove('late');
    expect(rules.applyTo(settings, 1, 2, PING)).toBe(settings);
  });

  test('a rule that is added again becomes the latest', () => {
    const rules = new LinkRules();
    rules.add('a', { from: 'all', to: 'all', loss: 0.1 });
    rules.add('b', { from: 'all', to: 'all', loss: 0.2 });
    rules.remove('a');
    rules.add('a', { from: 'all', to: 'all', loss: 0.1 });
    expect(rules.applyTo(settings, 1, 2, PING).loss).toBe(0.1);
  });
});

/** The reference implementation: applies every matching rule in order. */
function walked(
  rules: Iterable<LinkRule>,
  from: number,
  to: number,
  message: string,
): LinkSettings {
  const about = [...rules].filter(
    (rule) =>
      (rule.from === 'all' || rule.from.includes(from)) &&
      (rule.to === 'all' || rule.to.includes(to)) &&
      (rule.messages === undefined || rule.messages.includes(message)),
  );
  return about.reduce(
    (made, { from: _from, to: _to, messages: _messages, ...changes }) => ({ ...made, ...changes }),
    settings,
  );
}

test('matches the reference implementation for any sequence of added and removed rules', async () => {
  const many = Array.from({ length: 200 }, (_, i) => i + 1);
  const nodes = fc.constantFrom('all' as const, [1], [2], [1, 2], [2, 3], many);
  const changes = fc.constantFrom<Partial<LinkSettings>>(
    { loss: 0.1 },
    { loss: 0.2 },
    { cut: true },
    { cut: false },
    { loss: 0.3, duplicate: 0.1 },
  );
  const messages = fc.constantFrom(undefined, ['ping'], ['ack'], ['ack', 'ping']);
  const rule = fc.record({ from: nodes, to: nodes, messages, changes });
  // A step removes the rule with its name if there is one, and adds it otherwise.
  const steps = fc.array(fc.record({ name: fc.nat({ max: 9 }), rule }), { maxLength: 40 });
  const property = fc.property(steps, (taken) => {
    const rules = new LinkRules();
    const standing = new Map<string, LinkRule>();
    for (const { name, rule: added } of taken) {
      const id = `rule ${name}`;
      if (standing.delete(id)) rules.remove(id);
      else {
        const { messages: kinds } = added;
        const ofKinds = kinds === undefined ? {} : { messages: kinds };
        const made = { from: added.from, to: added.to, ...ofKinds, ...added.changes };
        standing.set(id, made);
        rules.add(id, made);
      }
      for (const from of [1, 2, 3]) {
        for (const to of [1, 2]) {
          for (const kind of ['ping', 'ack']) {
            const met = rules.applyTo(settings, from, to, { kind });
            const expected = walked(standing.values(), from, to, kind);
            // `expect` is too slow to call 24,000 times, so it only explains a difference.
            if (!isDeepStrictEqual(met, expected)) expect(met).toEqual(expected);
          }
        }
      }
    }
  });
  await fc.assert(property, { numRuns: scaledTrials(800) });
});

test('a lookup skips superseded rules and rules for other links', () => {
  const rules = new LinkRules();
  for (let i = 0; i < 1000; i++) {
    rules.add(`superseded ${i}`, { from: [1], to: [2], loss: i / 1000 });
    rules.add(`of others ${i}`, { from: [3 + i], to: [2], loss: 0.5 });
  }
  const has = jest.spyOn(Set.prototype, 'has');
  const { loss } = rules.applyTo(settings, 1, 2, PING);
  const looks = has.mock.calls.length;
  has.mockRestore();
  expect(loss).toBe(0.999);
  expect(looks).toBeLessThan(5);
});

test('rule names must be unique', () => {
  const rules = new LinkRules();
  rules.add('a', { from: 'all', to: 'all' });
  expect(() => {
    rules.add('a', { from: 'all', to: 'all' });
  }).toThrow('there is a link rule a already');
  rules.remove('a');
  expect(() => {
    rules.remove('a');
  }).toThrow('there is no link rule a');
});

describe('a partition', () => {
  test('cuts every link between two groups, in both directions, and none within', () => {
    expect(cuts([[1, 2], [3]], false)).toEqual(['13', '23', '31', '32']);
  });

  test('with more than two groups cuts every pair of groups', () => {
    expect(cuts([[1], [2, 3], [4]], false).join(' ')).toBe('12 13 14 21 24 31 34 41 42 43');
  });

  test('that is one-way cuts only the links from the first group', () => {
    expect(cuts([[1, 2], [3], [4]], true)).toEqual(['13', '14', '23', '24']);
  });
});
