import { readPassword } from '../../../../src/cli/flags/credentials';
import { runCli } from '../../../support/run-cli';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { NODE_TLS, UNTRUSTED_TLS } from '../../../support/certificates';

// Every case must fail validation. With the servers mocked, a case that passes cannot open a socket.
jest.mock('../../../../src/server/running-node', () => ({}));
jest.mock('../../../../src/server/proxy/proxy-server', () => ({}));

const a = tempDirectoryPerTest();
const NODE = ['serve', '--node-id', 'node1', '--port', '7001', '--data-dir', 'data'];
const PUBLIC = '--host 0.0.0.0 --advertise a:1 --password-file password --secret-file secret';

beforeEach(() => {
  const { here } = a;
  here.write('empty', '\n');
  here.write('password', 'client password\n');
  here.write('short', 'secret\n');
  here.write('secret', 'a secret of enough characters\n');
  here.write('cert.pem', NODE_TLS.cert.toString());
  here.write('key.pem', UNTRUSTED_TLS.key.toString());
  here.write('right.pem', NODE_TLS.key.toString());
  here.write('nodes.yaml', 'cluster: { nodes: 3 }');
});

test.each([
  ['--host 0.0.0.0 --advertise a:1', 'a non-loopback address requires --password-file'],
  [
    '--host 10.0.0.1 --password-file password',
    'requires --password-file (for clients) and --secret-file (for nodes)',
  ],
  [`${PUBLIC} --grpc-port 7101`, 'add --tls-cert and --tls-key, or --allow-plaintext'],
  [`${PUBLIC} --allow-plaintext --zone /`, '--zone: '],
  [`${PUBLIC} --tls-cert cert.pem --tls-key right.pem --zone /`, '--zone: '],
  ['--host 0.0.0.0 --advertise a:1 --allow-plaintext', 'requires --password-file'],
  ['--password-file password --remove-password', 'cannot be combined with --password-file'],
  ['--host 0.0.0.0', 'is a wildcard address; add --advertise host:port'],
  ['--grpc-port 0', '--grpc-port: must be an integer from 1 to 65535, got "0"'],
  ['--advertise node1', '--advertise: must be host:port, got "node1"'],
  ['--join localhost:99999', '--join: must be an integer from 1 to 65535, got "99999"'],
  ['--join localhost:7010-7001', '--join: a port range must be ascending'],
  ['--join [::1]:7001-7129', 'have at most 128 ports, got "[::1]:7001-7129"'],
  ['--join localhost:65535-65536', '--join: must be an integer from 1 to 65535, got "65536"'],
  [
    '--join localhost:7001-',
    '--join: must be host:port or a range such as localhost:7001-7003, got "localhost:7001-"',
  ],
  ['--password-file empty', '--password-file empty: is empty'],
  ['--password-file nothing', 'nothing:1:1: cannot be read'],
  ['--secret-file short', 'cluster secret: the secret must have at least 16 characters'],
  ['--tls-cert cert.pem', 'TLS: both --tls-cert and --tls-key are required'],
  ['--tls-cert cert.pem --tls-key key.pem', 'cannot be used: '],
  [
    '--tls-cert cert.pem --tls-key secret',
    'secret: the file does not contain a PEM-encoded certificate or key',
  ],
  [
    '--config nodes.yaml',
    'nodes.yaml:1:12: cluster.nodes: this setting applies only to simulations',
  ],
  ['--bootstrap-expect 3', 'requires --join with the address of every initial member'],
  ['--bootstrap-expect three', 'must be an integer from 1 to 999'],
  ['--bootstrap-expect 2 --join localhost:1 --spare', 'cannot be combined with --spare'],
  ['--log loud', '--log: invalid value "loud": expected one of text, json'],
])('rejects %s with a one-line error', async (flags, problem) => {
  const { code, stdout, stderr } = await runCli(a.here, ...NODE, ...flags.split(' '));
  expect(stderr).toContain(problem);
  expect(stderr).toMatch(/^[^\n]+\n$/);
  expect([code, stdout]).toEqual([2, '']);
  expect(a.here.list()).not.toContain('data');
});

test.each([
  ['--host 0.0.0.0 --join localhost:1', /^--host 0.0.0.0: .*--tls-cert.*--allow-plaintext/],
  ['--host 0.0.0.0 --join localhost:1 --tls-ca cert.pem', /^--host 0.0.0.0: .*--tls-cert/],
  ['--join localhost:1,kv.example:1', /^--join kv.example: .*--tls-ca.*--allow-plaintext/],
])('the proxy rejects %s, which would send the password unencrypted', async (flags, problem) => {
  const words = ['proxy', '--password-file', 'password', ...flags.split(' ')];
  const { code, stderr } = await runCli(a.here, ...words);
  expect(stderr).toMatch(problem);
  expect(code).toBe(2);
});

test.each(['far west', 'far west 1'])(
  'rejects the id %j before it creates the directory',
  async (id) => {
    const { code, stdout, stderr } = await runCli(a.here, ...NODE.with(2, id));
    expect(stderr).toBe(
      '--node-id: the node ID must be 1 to 253 characters without spaces, such as a hostname\n',
    );
    expect([code, stdout]).toEqual([2, '']);
    expect(a.here.list()).not.toContain('data');
  },
);

test('a crash report omits a password from the environment', () => {
  const env = jest.replaceProperty(process, 'env', { RINGSIM_PASSWORD: 'sesame' });
  expect(readPassword(undefined)).toBe('sesame');
  env.restore();
  expect(process.report.getReport()).not.toHaveProperty('environmentVariables');
});
