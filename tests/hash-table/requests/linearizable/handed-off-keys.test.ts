import { runToEnd } from '../../../../src/run/run-to-end';
import type { EventView } from '../../../../src/host/base/events';
import { covers } from '../../../../src/hash-table/data/record';
import type {
  AtomicMessage,
  KeyPromise,
} from '../../../../src/hash-table/requests/linearizable/messages';
import { scenarioOf } from '../../../support/yaml-files';

// A round would build on another replica's older record, but inherit the receipts of this one.
test('a replica that regains a key does not report a round whose record it has dropped', () => {
  const scenario = scenarioOf(`duration: 4s
cluster: { nodes: 4, preset: production }
workload:
  operations:
    - { at: 1s, operation: increment, key: k, value: '1', coordinator: n1 }
    - { at: 3500ms, operation: increment, key: k, value: '1', coordinator: n1 }
faults:
  - { at: 2s, removeOwner: n4 }
  - { at: 2900ms, link: { messages: [streamKeys], loss: 100% } }
  - { at: 3s, addOwner: n4 }`);
  const promises: KeyPromise[] = [];
  const on = ({ node, time, data }: EventView<'sent'>) => {
    const message = data as AtomicMessage;
    if (node === 4 && time > 3000 && message.kind === 'keyPromise') promises.push(message);
  };
  runToEnd(scenario, '1', [{ kinds: ['sent'], on }]);
  const { record, evidence } = promises[0]!;
  expect(covers(record!.version, evidence!.accepted)).toBe(true);
  expect(covers(record!.version, evidence!.forgotten)).toBe(false);
});
