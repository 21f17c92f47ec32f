/** `validate` with the configuration files of servers. */

import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();

function validate(text: string) {
  a.here.write('x.yaml', text);
  return runCli(a.here, 'validate', 'x.yaml');
}

test.each([
  ['1ms', /^warning: x.yaml: tombstoneGrace is so short.*30s/s],
  ['30s', /^$/],
])('accepts tombstoneGrace: %s, and warns if that is too short', async (grace, warning) => {
  const { code, stderr } = await validate(`cluster: { replication: { tombstoneGrace: ${grace} } }`);
  expect(stderr).toMatch(warning);
  expect(code).toBe(0);
});

test('summarizes a configuration, and warns if it is not durable', async () => {
  const { code, stdout, stderr } = await validate(
    'cluster: { storage: { fsync: never }, replication: { r: 1, w: 3 } }',
  );
  expect(stdout).toContain('server configuration; log storage, n=3 r=1 w=3, atomic operations off');
  expect(stdout).not.toContain('To run');
  expect(stderr).toMatch(/^warning: x.yaml: with fsync: never/);
  expect(code).toBe(0);
});

test.each([
  ['cluster: { storage: { kind: memory } }', 'x.yaml:1:29: cluster.storage.kind: memory storage'],
  ['storage: { kind: log }', 'the only top-level key is `cluster`'],
  ['cluster: { nodes: 3 }', 'duration'],
])('checks %s by the rules for its kind of file', async (text, problem) => {
  const { code, stderr } = await validate(text);
  expect(stderr).toContain(problem);
  expect(code).toBe(2);
});
