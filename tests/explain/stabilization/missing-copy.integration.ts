import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { QUORUM } from '../../support/examples';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();
const unwrapped = (text: string) => text.replace(/\s+/g, ' ');
const CRASH = '{ at: 10s, crash: { replica: primary, of: k } }';

async function explain(
  store: string | undefined,
  faults: string,
  replication = '',
): Promise<string> {
  if (store !== undefined) a.here.write('store.ts', store);
  a.here.write(
    'x.yaml',
    `${store === undefined ? '' : 'store: ./store.ts'}
duration: 120s
cluster: { nodes: 5, ring: auto, replication: { offerRetry: 1s, ${replication} } }
workload: { operations: [{ at: 5s, operation: put, key: k, value: v }] }
faults: [${faults}]
expect: [stabilizes]`,
  );
  return unwrapped((await runCli(a.here, 'explain', 'x.yaml')).stdout);
}

/** Returns the example with a change, and the place of the first line that contains `mark`. */
function changed(from: string, to: string, mark: string, source = QUORUM) {
  expect(source).toContain(from);
  const store = source.replace(from, to);
  const line = store.split('\n').findIndex((text) => text.includes(mark)) + 1;
  return { store, place: `store.ts:${line}` };
}

test('names the change of the ring, the holders, and the handler that sent nothing', async () => {
  const { store } = changed(
    '  onMembershipChange(): void {\n',
    '  onMembershipChange({ removed }: { removed: readonly number[] }): void {\n    if (removed.length > 0) return;\n',
    '',
  );
  const text = await explain(store, CRASH);
  expect(text).toContain('no node has sent n1 a message that names the key');
  expect(text).toMatch(/n3: crashed.* \.\* (down )?v\* v\* n[45](, n\d)*: onMembershipChange -n3/);
});

test('leads to the line that sent a copy which was lost and never sent again', async () => {
  const send = "this.host.send(replica, { kind: 'replicate'";
  const { store, place } = changed(
    'if (replicas.size === 0) this.unconfirmed.delete(key);',
    'this.unconfirmed.delete(key);',
    send,
  );
  const loss = '{ at: 10s, link: { loss: 100%, messages: [replicate], for: 30s } }';
  const text = await explain(store, `${CRASH}, ${loss}`);
  expect(text).toMatch(
    new RegExp(`replicate to (n\\d, )?n1 from onMembershipChange \\(${place}\\S* ⇒ lost`),
  );
});

test('shows a copy that arrived and changed nothing', async () => {
  const { store } = changed('    this.store(key, entry);\n', '', '');
  expect(await explain(store, CRASH)).toMatch(
    /n1(, n\d)*: replicate from n\d's \w+ \(store\.ts:\d+[^⇒]*⇒ no change/,
  );
});

test('explains the built-in ring, and advises only what makes it move keys', async () => {
  const text = await explain(undefined, CRASH, 'rebalance: false');
  expect(text).toContain(
    'n1 became a replica at 10 s, when n3 crashed. n4 and n5 held the key then. No node has sent it to n1 since.',
  );
  expect(text).toContain('To avoid this failure, set `cluster.replication.rebalance: true`.');
});

test.each(['read', 'update'])(
  'a failed %s test of the course shows a replica without its copy',
  async (test) => {
    const { store } = changed(
      'private sendCopies(): void {\n',
      'private sendCopies(): void {\n    return;\n',
      '',
    );
    a.here.write('store.ts', store);
    const { stdout } = await runCli(
      a.here,
      'explain',
      `${ROOT}/testcases/${test}.conf`,
      '--store',
      'store.ts',
    );
    expect(unwrapped(stdout)).toMatch(
      /Key "\w+" .* \.\* .* executed from n\d+'s execute \(store\.ts:\d+/,
    );
  },
);
