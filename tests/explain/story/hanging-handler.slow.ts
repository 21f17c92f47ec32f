/** Waits for the real time limit of a handler. */

import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();

test('a handler that hangs unless its timer is late does not hang the report', () => {
  const code = `module.exports = require('ringsim').membershipProtocol({
    name: 'late', ownsNode: true, messages: { knock: {} },
    create(host) {
      let isHeard = false;
      if (host.self === 1) host.setTimer(100, () => host.send(2, { kind: 'knock' }));
      else host.setTimer(50, () => { while (!isHeard); });
      return { onMessage: () => void (isHeard = true), inspect: () => ({ isHeard }) };
    },
    invariants: { quiet: (nodes) => !nodes.get('n2')?.isHeard } });`;
  const steps = '[{ wake: n1 }, { deliver: knock, from: n1, to: n2 }]';
  const yaml = `protocol: ./mine.js\nduration: 5s\ncluster: { nodes: 2 }
schedule: { pause: true, wakeOnly: true, steps: ${steps} }`;
  a.here.write('mine.js', code);
  a.here.write('mine.yaml', yaml);
  // Inside Jest's process, this hang would take minutes to abort.
  expect(a.here.run('shrink', 'mine.yaml').stdout).toMatch(
    /Faults\s+needed\s+in\s+the\s+shrunk\s+run:\s+delay,\s+pause\./,
  );
});
