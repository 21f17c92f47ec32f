/** A replicated store with a planted bug goes from one Jest test to the faulty handler. */

import { join } from 'node:path';
import { tempDirectoryPerTest } from '../support/cli-program';
import { JestProject, type TestResult } from './support/jest-project';
import { runCli } from '../support/run-cli';

/** Writes to all nodes and reads from one. The bug: its `ack` handler waits for too few nodes. */
const STORE = `const { keyValueStore, fields } = require('ringsim');
const [id, text] = [fields.counter, fields.text(99)];
const storeWith = (acks) => keyValueStore({
  name: 'write-all',
  messages: { write: { fields: { id, key: text, value: text } }, ack: { fields: { id } } },
  tolerates: ['partition'],
  invariants: { holds: () => true },
  create(host, { nodes }) {
    const values = new Map();
    const writes = [];
    return {
      inspect: () => ({}),
      onOperation({ type, key, value }, respond) {
        if (type === 'read') return values.has(key) ? respond('ok', values.get(key)) : respond('notFound');
        for (const node of nodes) host.send(node, { kind: 'write', id: writes.length, key, value });
        writes.push({ respond, acks: 0 });
      },
      onMessage(from, { kind, id, key, value }) {
        if (acks === 0) throw new Error('no quorum');
        if (kind === 'write') {
          values.set(key, value);
          host.send(from, { kind: 'ack', id });
        } else if (++writes[id].acks === acks) writes[id].respond('ok');
      },
    };
  },
});
module.exports = { default: storeWith(2), storeWith };`;

const TEST = `const { cluster } = require('ringsim');
const { default: planted, storeWith } = require('./store');
const workload = { clients: 1, ratePerClient: '5/s', keys: 1, mix: { read: '50%', put: '50%' }, retries: 0 };
const settings = { nodes: 3, duration: '5s', replication: {}, workload, expect: ['acknowledgedWritesSurvive'], skipChecks: ['coordinatorsAnswer'] };
for (const [name, store] of Object.entries({ planted, fixed: storeWith(3), variant: storeWith(0) }))
  test.search(cluster({ name, ...settings }, { store }), { seeds: 5, faults: true });`;

const a = tempDirectoryPerTest();
let project: JestProject;
let results: Map<string, TestResult>;

beforeAll(() => {
  project = new JestProject({ 'store.js': STORE, 'store.test.js': TEST });
  results = project.run();
});

afterAll(() => {
  project.remove();
});

function messageOf(name: string): string | undefined {
  return results.get(`store.test.js: ${name}: meets its expectations with every seed`)!
    .failureMessages[0];
}

test('the report shows the handler that acknowledges too early', () => {
  const message = messageOf('planted')!.replaceAll(/\s+/g, ' ');
  expect(message).toMatch(
    /ack from n\d's write \(store\.js:22\) \{id: \d\} ⇒ put "[\w.]+": ok \(store\.js:23\)/,
  );
  expect(message).toMatch(
    /Replay: [^(]+ Faults needed in the shrunk run: partition\. [^(]+\(\S*store\.test\.js:6/,
  );
  expect(messageOf('fixed')).toBeUndefined();
});

test('the failure comes before the table of its key, and the report fits on a screen', () => {
  const [report = ''] = messageOf('planted')!.split(/\n +at /);
  expect(report).toMatch(/^A read of .*\n\nKey "/ms);
  expect(report.split('\n').length).toBeLessThanOrEqual(45);
});

test('the saved file alone reproduces the failure from another directory', async () => {
  const [, file = ''] = /^View: npx ringsim view (.+)$/m.exec(messageOf('planted')!)!;
  const { code, stdout } = await runCli(a.here, 'run', join(project.path, file));
  expect([code, stdout]).toEqual([
    1,
    expect.stringMatching(/custom store write-all.*\w+: failed/s),
  ]);
});

test('an exception shows its line, and a module that exports another store is not named', () => {
  expect(messageOf('variant')).toMatch(/The run crashed: Error: no quorum \(store\.js:19\)/);
  expect(messageOf('variant')).toContain('To run the file, set its `store`');
  expect(messageOf('variant')).not.toContain('View:');
});
