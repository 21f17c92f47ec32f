import { ask } from '../support/ask-program';
import { folderPerTest } from '../support/cli-program';
import { OF_NODE, OF_STRANGER } from '../support/certificates';

const a = folderPerTest();
const NODE = ['serve', '--node-id', 'node1', '--port', '7001', '--data-dir', 'data'];

beforeEach(() => {
  const { here } = a;
  here.write('empty', '\n');
  here.write('password', 'of clients\n');
  here.write('short', 'secret\n');
  here.write('secret', 'a secret of enough characters\n');
  here.write('cert.pem', OF_NODE.cert.toString());
  here.write('key.pem', OF_STRANGER.key.toString());
  here.write('nodes.yaml', 'cluster: { nodes: 3 }');
});

test.each([
  ['--host 0.0.0.0 --advertise a:1', 'lets other machines in, and needs --password-file for'],
  ['--host 10.0.0.1 --password-file password', 'needs --password-file for clients, --secret-'],
  ['--host 0.0.0.0', 'needs --advertise host:port, where others reach it'],
  ['--advertise node1', '--advertise: cannot be "node1": it needs host:port'],
  ['--join localhost:99999', '--join: cannot be "99999": a number from 1 to 65535'],
  ['--password-file empty', '--password-file empty: is empty'],
  ['--password-file nothing', 'nothing:1:1: cannot be read'],
  ['--secret-file short', 'the secret: needs 16 characters'],
  ['--tls-cert cert.pem', 'TLS: needs --tls-cert and --tls-key'],
  ['--tls-cert cert.pem --tls-key key.pem', 'cannot be used: '],
  ['--tls-cert cert.pem --tls-key secret', 'secret: has no certificate or key in PEM'],
  ['--config nodes.yaml', 'nodes.yaml:1:12: cluster.nodes: nodes of a real cluster come and go'],
  ['--bootstrap-expect 3', 'needs --join with the address of every founding node'],
  ['--bootstrap-expect three', 'must be a number of nodes'],
  ['--bootstrap-expect 2 --join localhost:1 --spare', 'cannot be combined with --spare'],
  ['--log loud', '--log: cannot be "loud": words, json'],
])('%s is refused in a line', async (flags, problem) => {
  const { code, stdout, stderr } = await ask(a.here, ...NODE, ...flags.split(' '));
  expect(stderr).toContain(problem);
  expect(stderr).toMatch(/^[^\n]+\n$/);
  expect([code, stdout]).toEqual([2, '']);
  expect(a.here.list()).not.toContain('data');
});

test('rejects an id with a space before it creates the directory', async () => {
  const { code, stdout, stderr } = await ask(a.here, ...NODE.with(2, 'far west'));
  expect(stderr).toBe(
    '--node-id: must be 1 to 253 characters without spaces, such as a hostname\n',
  );
  expect([code, stdout]).toEqual([2, '']);
  expect(a.here.list()).not.toContain('data');
});
