import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();

/** Explains a plug-in whose `create` starts at line 2, and whose nodes must not set `isBad`. */
function explain(create: string, more: string): string {
  a.here.write(
    'p.js',
    `module.exports = require('ringsim').protocol({ name: 'p', invariants: { good: (nodes) => [...nodes.values()].every((n) => !n.isBad) }, create(host) { let isBad = false;
${create}
return { inspect: () => ({ isBad }) }; } });`,
  );
  a.here.write('x.yaml', `protocol: ./p.js\nduration: 9s\ncluster: { nodes: 2 }\n${more}`);
  const { stdout, stderr } = a.here.run('explain', 'x.yaml', '--seed', '1');
  expect(stderr).toBe('');
  return stdout.replace(/\s+/g, ' ');
}

test('a split read shows the part that was read', () => {
  const text = explain(
    `const net = require('net');
net.createServer((s) => s.on('data', (bytes) => (isBad ||= bytes.length < 8))).listen(80);
if (host.self === 1) setTimeout(() => net.connect(80, 'n2').write('abcdefgh'), 10);`,
    'faults: [{ at: 0s, interrupt: { with: split-read, call: receive, nodes: [n2] } }]',
  );
  expect(text).toMatch(/"abcdefgh" from n1 \(a split read, at first only \d of 8 bytes: "a\w*"\)/);
});

test('an overtaken request says so, with the field that differs', () => {
  const text = explain(
    `let [sent, got] = [0, 0];
require('http').createServer((q, r) => q.on('data', (body) => { const { n } = JSON.parse(body); isBad = n < got; got = n; r.end(); })).listen(80);
if (host.self === 1) setInterval(() => fetch('http://n2', { method: 'PUT', body: JSON.stringify({ pad: 'x'.repeat(99), n: ++sent }) }), 100);`,
    'faults: [{ at: 0s, interrupt: { with: delay, call: send, nodes: [n1], for: 150ms } }]',
  );
  expect(text).toContain(
    '{n: 1, ...} from n1 (sent at 100 ms, overtaken by the one sent at 200 ms)',
  );
});

test('the short write behind a bad read is a step', () => {
  const text = explain(
    `const fs = require('fs');
setTimeout(() => fs.promises.appendFile('log', 'whole line').catch(() => {}), 10);
setTimeout(() => (isBad = fs.readFileSync('log').length < 10), 50);`,
    'faults: [{ at: 0s, interrupt: { with: short-write, call: write, nodes: [n1] } }]',
  );
  expect(text).toMatch(/wrote 5 of 10 bytes to log, a short write: "whole".*read log "whole"/);
});

test('the closing of an idle connection is a step', () => {
  const text = explain(
    `const net = require('net');
net.createServer((s) => s.setTimeout(2000, () => s.destroy()).resume()).listen(80);
if (host.self === 1) setTimeout(() => net.connect(80, 'n2').on('end', () => (isBad = true)).resume(), 10);`,
    '',
  );
  expect(text).toContain('closed its connection with n1, idle for 2 s');
});
