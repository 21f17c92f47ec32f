import { simulation } from '../../../../src';
import { scenarioOf } from '../../../support/yaml-files';
import { runCli } from '../../../support/run-cli';
import { tempDirectoryPerTest } from '../../../support/cli-program';

const a = tempDirectoryPerTest();

const VNODES = `name: virtual nodes
duration: 5s
cluster: { nodes: 5, later: [n5], ring: { hash: murmur3, tokens: 40 }, replication: {} }
faults: [{ at: 1s, start: n5 }]
`;

const cells = (line = '') => line.trim().split(/ {2,}/);

test("shows the token ranges and load of the course's ring, and the effect of the next join", async () => {
  const { here } = a;
  here.write('ten.conf', 'MAX_NNB: 10\nCRUD_TEST: CREATE\n');
  const { code, stderr, stdout, lines } = await runCli(here, 'ring', 'ten.conf');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(lines[0]).toBe('ten: 10 nodes, ring size 512, course hash');
  expect(cells(lines[2]).join('|')).toBe('from|to|share|replicas');
  expect(cells(lines[3]).join('|')).toBe('0|0|0.2%|n6 n4 n5');
  expect(cells(lines[13]).join('|')).toBe('495|511|3.3%|n6 n4 n5');
  expect(stdout).toContain(
    'largest share       2.75 x mean; expected 2.93, 90% within 1.91 to 4.45\n',
  );
  expect(stdout).toContain('When n11 joins:');
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test('shows only the largest of many token ranges; use --json for the full list', async () => {
  const { here } = a;
  here.write('v.yaml', VNODES);
  const { lines, stdout } = await runCli(here, 'ring', 'v.yaml', '--leave', 'n2');
  expect(lines[0]).toBe(
    'virtual nodes: 4 nodes with 40 tokens each, ring size 4294967296, murmur3 hash',
  );
  expect(stdout).toContain(
    'Showing the 16 largest of 161 token ranges; use --json for the full list.',
  );
  expect(stdout).not.toContain('joins');
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  const all = (await runCli(here, 'ring', 'v.yaml', '--json')).json() as {
    arcs: { first: number; last: number; share: number; replicas: string[] }[];
    loads: { node: string; primary: number; copies: number }[];
    moves: object[];
  };
  expect(all).toMatchObject({ nodes: 4, tokens: 40, hash: 'murmur3', replicas: 3 });
  expect(all.arcs).toHaveLength(161);
  expect(all.arcs.reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(1, 12);
  for (const { node, primary, copies } of all.loads) {
    const of = (list: typeof all.arcs) => list.reduce((sum, { share }) => sum + share, 0);
    expect(of(all.arcs.filter(({ replicas }) => replicas[0] === node))).toBeCloseTo(primary, 12);
    expect(of(all.arcs.filter(({ replicas }) => replicas.includes(node)))).toBeCloseTo(copies, 12);
  }
  expect(all.moves).toMatchObject([{ node: 'n5', change: 'joins', movedElsewhere: 0 }]);
});

test('shows a join and a leave, with the number of keys that move', async () => {
  const { here } = a;
  here.write('v.yaml', VNODES);
  const asked = ['ring', 'v.yaml', '--join', '9:0', '--leave', 'n2', '--keys', '2000'];
  const { lines } = await runCli(here, ...asked);
  const from = lines.indexOf('When n9 joins:');
  expect(lines[from + 1]).toMatch(
    /^ {2}new primary {2}[0-9.]+% of the ring \(20\.0% expected\), [0-9]+ of 2000 keys$/,
  );
  expect(lines[from + 2]).toMatch(/^ {2}new replica .* \(60\.0% expected\), [0-9]+ of 2000 keys$/);
  const left = lines.indexOf('When n2 leaves:');
  expect(lines[left + 1]).toMatch(/\(25\.0% expected\)/);
  expect(lines[left + 2]).toMatch(/\(75\.0% expected\)/);
});

test('--page shows the ring and each change, with the same figures as the text', async () => {
  const { here } = a;
  here.write('v.yaml', VNODES);
  const asked = ['ring', 'v.yaml', '--join', 'n9', '--leave', 'n2', '--page', 'ring.html'];
  const { code, stderr, stdout, lastLine } = await runCli(here, ...asked);
  expect({ code, stderr, lastLine }).toEqual({
    code: 0,
    stderr: '',
    lastLine: 'Wrote the diagram to ring.html.',
  });
  const page = here.read('ring.html');
  const [head, ...states] = page.split('<section ');
  expect(head).toContain('4 nodes with 40 tokens each, ring size 4294967296, murmur3 hash');
  expect(states.map((state) => /<h2>(.*?)</.exec(state)![1])).toEqual([
    'Current ring',
    'When n9 joins',
    'When n2 leaves',
  ]);
  const nodesIn = (state = '') => [...state.matchAll(/<\/i>(n\d)<\/th>/g)].map(([, node]) => node);
  expect(states.map(nodesIn)).toEqual([
    ['n1', 'n2', 'n3', 'n4'],
    ['n1', 'n2', 'n3', 'n4', 'n9'],
    ['n1', 'n3', 'n4'],
  ]);
  const rows = [...states[0]!.matchAll(/<\/i>(.*?)<\/tr>/g)].map(([, row = '']) =>
    row.split(/<[^>]*>/).filter((text) => text !== ''),
  );
  const printed = stdout
    .split('\n')
    .filter((line) => /^n\d /.test(line))
    .map(cells);
  expect(rows).toEqual(printed.map(([node, ...figures]) => [node, '40', ...figures]));
});

test('a leave creates no new replica if fewer nodes than replicas remain', async () => {
  const { here } = a;
  const three = VNODES.replace('nodes: 5, later: [n5]', 'nodes: 3').replace(/faults.*/, '');
  here.write('v.yaml', three.replace('ring: {', 'ring: { policy: auto,'));
  const { lines } = await runCli(here, 'ring', 'v.yaml', '--leave', 'n2');
  const left = lines.indexOf('When n2 leaves:');
  expect(lines[left + 1]).toMatch(/ [1-9][0-9]* of 10000 keys$/);
  expect(lines[left + 2]).toBe(
    '  new replica  no data needs to be copied, because each key now has only 2 replicas',
  );
  const { moves } = (await runCli(here, 'ring', 'v.yaml', '--leave', 'n2', '--json')).json() as {
    moves: object[];
  };
  const none = { copied: 0, expected: { copied: 0 }, keys: { copied: 0 }, copies: 2 };
  expect(moves).toMatchObject([none]);
});

test('a single node is within the expected range', async () => {
  const { here } = a;
  here.write('v.yaml', 'duration: 5s\ncluster: { nodes: 1, ring: { hash: murmur3 } }\n');
  const { stdout } = await runCli(here, 'ring', 'v.yaml');
  expect(stdout).toContain('1 of 1 node is within the expected 90% range');
});

test('says how many replicas are shown if there are too many to list', async () => {
  const { here } = a;
  here.write('v.yaml', VNODES.replace('nodes: 5', 'nodes: 8').replace('{} }', '{ n: 7 } }'));
  const { lines } = await runCli(here, 'ring', 'v.yaml');
  expect(cells(lines[2]).join('|')).toBe('from|to|share|the first 5 of 7 replicas');
  expect(cells(lines[3])[3]!.split(' ')).toHaveLength(5);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test('a ring that is too large for --json is still shown as text', async () => {
  const { here } = a;
  const sizes =
    'nodes: 200, ring: { hash: murmur3, tokens: 200 }, replication: { n: 101, r: 51, w: 51 }';
  here.write('large.yaml', `duration: 5s\ncluster: { ${sizes} }\n`);
  const { lines } = await runCli(here, 'ring', 'large.yaml', '--keys', '10');
  expect(lines).toContainEqual(
    expect.stringMatching(/^Showing the 16 largest of \d+ token ranges\.$/),
  );
  expect(lines.join()).not.toContain('--json');
  const { code, stderr } = await runCli(here, 'ring', 'large.yaml', '--json');
  expect({ code, stderr }).toEqual({
    code: 2,
    stderr:
      '--json: the ring is too large to list: the output would have 4040000 replica entries (limit: 4000000); omit --json or use fewer tokens per node\n',
  });
});

test('--page rejects a ring with too many tokens', async () => {
  const { here } = a;
  here.write(
    'many.yaml',
    'duration: 5s\ncluster: { nodes: 101, ring: { hash: murmur3, tokens: 100 } }\n',
  );
  const { code, stderr } = await runCli(here, 'ring', 'many.yaml', '--page', 'x.html');
  expect({ code, stderr }).toEqual({
    code: 2,
    stderr:
      '--page: the ring is too large to draw: 10100 tokens exceed the limit of 10000; use fewer nodes or fewer tokens per node\n',
  });
  expect(here.list()).toEqual(['many.yaml']);
});

test.each([
  ['{ preset: dstore }', 'n2'],
  ['{ preset: dstore }, replication: { n: 2 }', 'n2 n3'],
  ['{ hash: murmur3, tokens: 1 }', 'n2 n3 n1'],
])('with ring: %s, the first token range is on %s', async (ringWords, replicas) => {
  const { here } = a;
  here.write('d.yaml', `duration: 5s\ncluster: { nodes: 4, ring: ${ringWords} }\n`);
  const { lines } = await runCli(here, 'ring', 'd.yaml');
  expect(cells(lines[3]).at(-1)).toBe(replicas);
});

test('--leave is rejected if an operator-managed ring would have too few owners', async () => {
  const { here } = a;
  here.write('v.yaml', VNODES);
  const n4 = await runCli(here, 'ring', 'v.yaml', '--leave', 'n4');
  expect(n4.lines.at(-1)).toMatch(/new replica {2}[1-9]/);
  here.write('v.yaml', VNODES.replace('later: [n5]', 'later: [n4, n5]'));
  const { code, stdout, stderr } = await runCli(here, 'ring', 'v.yaml', '--leave', 'n3');
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toBe(
    '--leave: n3 cannot leave: the number of nodes on the ring would fall below the replication factor (3)\n',
  );
});

test.each<[string[], RegExp]>([
  [[], /no scenario given; .* ring testcases\/create\.conf/],
  [['--join', 'n2'], /^--join: n2 is already on the ring\n$/],
  [['--join', 'two'], /^--join: invalid value "two": expected a node such as n3\n$/],
  [['--leave', 'n9'], /^--leave: n9 is not on the ring\n$/],
  [['--keys', '0'], /^--keys: must be an integer from 1 to 10000000, got "0"\n$/],
  [['--keys', '1e3'], /^--keys: must be an integer .*, got "1e3"/],
  [
    ['--page', 'v.yaml'],
    /^--page v\.yaml: the output would overwrite the input file v\.yaml; choose a different path\n$/,
  ],
])('%j is rejected in one line', async (words, problem) => {
  const { here } = a;
  here.write('v.yaml', VNODES);
  const file = words.length === 0 ? [] : ['v.yaml'];
  const { code, stdout, stderr } = await runCli(here, 'ring', ...file, ...words);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toMatch(problem);
});

test("locate uses the scenario's hash function and tokens", async () => {
  const { here } = a;
  here.write('v.yaml', VNODES);
  const { lines } = await runCli(here, 'locate', 'k1', '--scenario', 'v.yaml');
  expect(lines[0]).toBe(
    '4 nodes on a ring of 4294967296 positions: the placement of virtual nodes',
  );
  const ring = (await runCli(here, 'ring', 'v.yaml', '--json')).json() as {
    arcs: { first: number; last: number; replicas: string[] }[];
  };
  const [, position, ...names] = cells(lines[2]);
  const arc = ring.arcs.find(({ last }) => last >= Number(position))!;
  expect(names).toEqual(arc.replicas);
});

describe('locate', () => {
  test.each([
    'ring: auto',
    'preset: production, zones: 3',
    'replication: { n: 5 }, ring: { hash: murmur3, tokens: 8 }',
  ])('agrees with replicasOf in a cluster with %s', async (setting) => {
    const text = `duration: 1s\ncluster: { nodes: 6, ${setting} }\n`;
    a.here.write('x.yaml', text);
    const keys = ['apple', 'k', 'user:7'];
    const result = await runCli(a.here, 'locate', ...keys, '--scenario', 'x.yaml', '--json');
    const sim = simulation(scenarioOf(text));
    const placed = (of: Pick<typeof sim, 'replicasOf'>) =>
      keys.map((key) => ({ replicas: of.replicasOf(key) }));
    expect(result.json()).toMatchObject(placed(sim));
    expect(result.json()).toMatchObject(placed(sim.finish()));
  });

  test('shows the ring position and the three replicas of each key', async () => {
    const { code, stderr, lines } = await runCli(a.here, 'locate', 'abcde', 'user:7', '007', '7');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(lines[0]).toBe("10 nodes on a ring of 512 positions: the course's placement");
    expect(cells(lines[1]).join('|')).toBe('key|position|primary|secondary|tertiary');
    expect(lines.slice(2, -1).map(cells)).toEqual([
      ['abcde', '305', '3:0', '7:0', '8:0'],
      ['user:7', '101', '10:0', '9:0', '3:0'],
      ['007', '51', '4:0', '5:0', '1:0'],
      ['7', '34', '4:0', '5:0', '1:0'],
    ]);
    expect(lines.at(-1)).toBe(
      '4 keys with 3 replicas each. Replica placement is the same for every seed.',
    );
  });

  test('--json prints an array', async () => {
    const { code, stderr, ...result } = await runCli(a.here, 'locate', 'invalidKey', '--json');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(JSON.parse(result.stdout)).toEqual([
      {
        key: 'invalidKey',
        position: 33,
        primary: '4:0',
        secondary: '5:0',
        tertiary: '1:0',
        replicas: ['n4', 'n5', 'n1'],
      },
    ]);
  });

  test('--scenario uses the ring of that scenario', async () => {
    const { here } = a;
    here.write('large.conf', 'MAX_NNB: 300\nSINGLE_FAILURE: 1\n');
    const { lines } = await runCli(here, 'locate', 'abcde', '--scenario', 'large.conf');
    expect(lines[0]).toBe('300 nodes on a ring of 512 positions: the placement of large');
    expect(cells(lines[2])).toEqual(['abcde', '305', '24:0', '45:0', '33:0']);
  });

  test('a cluster of fewer than three nodes has one replica per node', async () => {
    const { here } = a;
    here.write('two.conf', 'MAX_NNB: 2\nCRUD_TEST: CREATE\n');
    here.write('one.conf', 'MAX_NNB: 1\nCRUD_TEST: CREATE\n');
    const two = await runCli(here, 'locate', 'abcde', '--scenario', 'two.conf');
    expect(cells(two.lines[2])).toEqual(['abcde', '305', '1:0', '2:0', '-']);
    expect(two.lastLine).toBe(
      '1 key with 2 of 3 replicas (one per node). Replica placement is the same for every seed.',
    );
    expect(two.firstLine).toBe('2 nodes on a ring of 512 positions: the placement of two');
    const one = await runCli(here, 'locate', 'abcde', '--scenario', 'one.conf', '--json');
    expect(one.json()).toMatchObject([{ primary: '1:0', secondary: null, tertiary: null }]);
    const text = await runCli(here, 'locate', 'abcde', '--scenario', 'one.conf');
    expect(text.firstLine).toBe('1 node on a ring of 512 positions: the placement of one');
  });

  test.each([
    ['replication: { n: 5 }', /^k +\d+ +n\d +n\d +n\d$/, '5 replicas each (first three shown)'],
    ['replication: { n: 2 }', /^k +\d+ +n\d +n\d +-$/, '2 replicas each'],
    ['ring: { preset: dstore }', /^k +\d+ +n\d +- +-$/, '1 replica each'],
  ])('shows the replica count of a cluster with %s', async (setting, row, replicas) => {
    a.here.write('x.yaml', `duration: 9s\ncluster: { nodes: 6, ${setting} }\n`);
    const { lines, lastLine } = await runCli(a.here, 'locate', 'k', '--scenario', 'x.yaml');
    expect(lines[2]!.trimEnd()).toMatch(row);
    expect(lastLine).toBe(`1 key with ${replicas}. Replica placement is the same for every seed.`);
  });

  test('accepts any text as a key, including a leading dash after --', async () => {
    const { here } = a;
    const keys = ['007', '1e5', '0x10', 'true', '"quoted"', "it's", 'a.b', 'a=b', ' ', 'ключ'];
    const dashed = ['-x', '--json', '--', 'locate', '-1'];
    const result = await runCli(here, 'locate', '--json', ...keys, '--', ...dashed);
    expect(result.stderr).toBe('');
    const found = result.json() as { key: string }[];
    expect(found.map(({ key }) => key)).toEqual([...keys, ...dashed]);
    const twice = (await runCli(here, 'locate', '--json', 'locate', 'locate')).json() as unknown[];
    expect(twice).toHaveLength(2);
  });

  test('escapes control characters', async () => {
    const { lines, stdout } = await runCli(a.here, 'locate', 'a\u001b[2Jb\nc\u009b\u202ed');
    expect(lines).toHaveLength(4);
    expect(cells(lines[2])[0]).toBe('a\\u001b[2Jb\\u000ac\\u009b\\u202ed');
    expect(stdout).toMatch(/^[\n\x20-\x7e]*$/);
  });

  test.each([
    ['no key', [], /^\.\/Application: no key given; see --help, or try .* locate user:7\n$/],
    [
      'an empty key',
      ['x', ''],
      /^key "": the key is 0 bytes long; keys must be 1 to 1024 bytes\n$/,
    ],
    ['a key that is too long', ['é'.repeat(513)], /^key "é{40}\.\.\.": the key is 1026 bytes long/],
    ['a missing scenario', ['x', '--scenario', 'no.conf'], /^no\.conf:1:1: cannot be read/],
    [
      'two scenarios',
      ['x', '--scenario', 'a', '--scenario', 'b'],
      /--scenario: given more than once/,
    ],
    ['an unknown flag', ['x', '--seed', '1'], /Unknown argument: seed; use --help/],
  ])('rejects %s in one line', async (_, args, expected) => {
    const { code, stdout, stderr } = await runCli(a.here, 'locate', ...args);
    expect(stderr).toMatch(expected);
    expect(stderr).toMatch(/^[^\n]+\n$/);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  });

  test('accepts a key of the maximum length', async () => {
    expect((await runCli(a.here, 'locate', 'k'.repeat(1024))).code).toBe(0);
  });
});

test('says that ring changes stop without a zone that has half of the owners', async () => {
  const zones = '{ a: [n1, n2, n3], b: [n4, n5] }';
  a.here.write('x.yaml', `duration: 1s\ncluster: { nodes: 6, replication: {}, zones: ${zones} }`);
  const { stdout } = await runCli(a.here, 'ring', 'x.yaml');
  expect(stdout).toMatch(/^a +3 .* every key keeps its quorum; ring changes stop$/m);
  expect(stdout).toMatch(/^b +2 .* every key keeps its quorum$/m);
});
