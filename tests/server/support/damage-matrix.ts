/**
 * Starts real nodes with each kind of file missing, empty, corrupt or truncated. A node must serve
 * the right data, rebuild, or stop with advice, and must keep the original files.
 */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { readSettings } from '../../../src/server/config/settings';
import { RunningNode } from '../../../src/server/running-node';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { call, until } from '../../support/node-client';
import { LOOPBACK } from '../../support/real-nodes';
import { runCli } from '../../support/run-cli';
import { sweep } from '../../support/trials';

type Engine = 'log' | 'lsm';
/** A single node cannot finish a rebuild, so it asks for `salvage`. */
type Outcome = 'serves' | 'rebuilds' | 'stops';
type Damage = keyof typeof DAMAGE;
/** A file name, in which `*` stands for a number, and the outcome of each kind of damage. */
type Row = readonly [file: string, outcomes: Partial<Record<Damage, Outcome>>];

const DAMAGE = {
  missing: (path: string) => {
    fs.rmSync(path, { recursive: true, force: true });
  },
  empty: (path: string) => {
    fs.writeFileSync(path, '');
  },
  corrupt: (path: string) => {
    const bytes = fs.existsSync(path) ? fs.readFileSync(path) : Buffer.alloc(0);
    const corrupt = bytes.fill('\xff\n', bytes.length >> 2, bytes.length >> 1, 'latin1');
    fs.writeFileSync(path, bytes.length > 0 ? corrupt : 'not what ringsim wrote');
  },
  truncated: (path: string) => {
    fs.truncateSync(path, fs.statSync(path).size >> 1);
  },
};

const always = (outcome: Outcome) => ({ missing: outcome, empty: outcome, corrupt: outcome });
const HOLDS_DATA = { ...always('rebuilds'), truncated: 'rebuilds' } as const;
const TEMPORARY = { empty: 'serves', corrupt: 'serves' } as const;

const FILES: readonly Row[] = [
  ['node.json', always('stops')],
  ['snapshot', HOLDS_DATA],
  ['log', HOLDS_DATA],
  ['log.old', HOLDS_DATA],
  ['watermark', always('serves')],
  ['lock', { missing: 'serves', empty: 'serves', corrupt: 'stops' }],
  ['node.json.new', TEMPORARY],
  ['snapshot.new', TEMPORARY],
  ['log.new', TEMPORARY],
];
const TABLE_FILES: readonly Row[] = [
  ['table', { missing: 'rebuilds' }],
  ['table/CURRENT', { ...always('rebuilds'), missing: 'serves' }],
  ['table/MANIFEST-*', HOLDS_DATA],
  ['table/OPTIONS-*', always('rebuilds')],
  ['table/*.sst', HOLDS_DATA],
  ['table/*.blob', HOLDS_DATA],
  ['table/*.log', always('serves')],
  ['table/IDENTITY', always('serves')],
  ['table/LOCK', always('serves')],
  ['table/LOG', always('serves')],
];
/** With `lsm`, these files hold no records, so salvage must recover every key. */
const METADATA = /^(snapshot|table\/CURRENT|table\/OPTIONS-\*)$/;
const DATA_FILE = /^(snapshot|log|log\.old|\d+\.sst|\d+\.blob)$/;

const KEYS = Array.from({ length: 60 }, (_, i) => `key${i}`);
/** Incompressible. RocksDB keeps the large ones in blob files. */
const VALUES = KEYS.map((key, i) =>
  createHash('shake128', { outputLength: i % 5 === 0 ? 2_000 : 300 })
    .update(key)
    .digest('hex'),
);
const RECORDS = Object.fromEntries(KEYS.map((key, i) => [key, VALUES[i]]));

/** The files under a directory, largest first. */
function filesIn(directory: string): { path: string; bytes: Buffer }[] {
  return fs
    .readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => fs.statSync(path).isFile())
    .map((path) => ({ path, bytes: fs.readFileSync(path) }))
    .sort((a, b) => b.bytes.length - a.bytes.length);
}

function pathOf(directory: string, file: string): string {
  const [prefix, suffix] = join(directory, file).split('*') as [string, string?];
  if (suffix === undefined) return prefix;
  return filesIn(directory).find(({ path }) => path.startsWith(prefix) && path.endsWith(suffix))!
    .path;
}

class Cluster {
  readonly ports: number[] = [];
  private readonly running: RunningNode[] = [];

  constructor(private readonly engine: Engine) {}

  /** Starts the nodes in `folder`, and returns the last one. */
  async start(folder: string, snapshotEvery = 10_000): Promise<RunningNode> {
    const storage = `{ kind: ${this.engine}, snapshotEvery: ${snapshotEvery} }`;
    // A rebuild waits for twice the timeout.
    const config = `cluster: { replication: { timeout: 500ms }, storage: ${storage} }`;
    const nodes = this.ports.map((port, i) => {
      return new RunningNode({
        id: `node${i}`,
        host: LOOPBACK,
        port,
        directory: join(folder, String(i)),
        join: this.ports.map((each) => ({ host: LOOPBACK, port: each })),
        bootstrapExpect: this.ports.length,
        settings: readSettings('config', Buffer.from(config)),
        log: () => undefined,
        onPeerFailure: () => undefined,
        onExit: () => undefined,
      });
    });
    this.running.push(...nodes);
    await Promise.all(nodes.map(({ started }) => started));
    return nodes.at(-1)!;
  }

  untilHealthy(): Promise<void> {
    return until(() => this.running.every((node) => node.healthProblem() === undefined));
  }

  /** Sends a command to the last node until it succeeds, because the timeout is short. */
  async send(name: string, ...args: string[]): Promise<unknown> {
    for (;;) {
      const reply = await call(this.ports.at(-1)!, name, ...args).catch(() => undefined);
      if (reply !== undefined) return reply;
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.running.splice(0).map((node) => node.stop()));
  }
}

/** @param pinned the damage to each file that is also tested outside `make test-slow`; by default, all */
export function describeDamage(
  engine: Engine,
  size: number,
  pinned?: Readonly<Partial<Record<string, readonly Damage[]>>>,
): void {
  const a = tempDirectoryPerTest();
  const cluster = new Cluster(engine);
  const template = fs.mkdtempSync(join(tmpdir(), 'ringsim-damage-'));
  const last = String(size - 1);

  async function dumped(directory: string): Promise<Record<string, unknown>> {
    const result = await runCli(a.here, 'dump', '--data-dir', directory, '--out', 'dump.jsonl');
    expect(result.stderr).toBe('');
    const lines = a.here.read('dump.jsonl').trim().split('\n').slice(1, -1);
    const entries = lines.map((line) => JSON.parse(line) as { key: string; value: string });
    return Object.fromEntries(entries.map(({ key, value }) => [key, value]));
  }

  /** Leaves most keys in the snapshot or table, and the others in the WAL. */
  beforeAll(async () => {
    const has = (file: string) => fs.existsSync(join(template, last, file));
    const write = async (from: number, to: number) => {
      await cluster.untilHealthy();
      for (let i = from; i < to; i++) await cluster.send('SET', KEYS[i]!, VALUES[i]!);
      while ((await cluster.send('DBSIZE')) !== to);
    };
    while (cluster.ports.length < size) cluster.ports.push(await freePort());
    await cluster.start(template, 40);
    await write(0, KEYS.length);
    await until(() => has('snapshot') && !has('log.old'));
    await cluster.stop();
    // A start brings the watermark up to date.
    await cluster.start(template);
    await cluster.stop();
  });
  afterEach(() => cluster.stop());
  afterAll(() => {
    fs.rmSync(template, { recursive: true });
  });

  async function expectSalvage(directory: string, isMetadata: boolean): Promise<void> {
    const { code, stdout, stderr } = await runCli(
      a.here,
      'salvage',
      '--data-dir',
      directory,
      '--yes',
    );
    if (code !== 0 && !isMetadata) {
      expect(stderr).toContain('too damaged to be opened; restore a backup');
      return;
    }
    const keys = Number(/Keys that can be recovered: (\d+)/.exec(stdout)?.[1]);
    const [report] = stdout.split('Keys that can be recovered');
    const loss =
      /lost|missing|bytes damaged|of at least|(?<![\d.])(?!0%)[\d.]+%|values: [1-9]| (\d+) of (?!\1 )/;
    if (isMetadata) expect(keys).toBe(KEYS.length);
    else if (keys < KEYS.length) expect(report).toMatch(loss);
    await cluster.start(a.here.path);
    await cluster.untilHealthy();
    const values = (await cluster.send('MGET', ...KEYS)) as unknown[];
    expect(values.filter((value, i) => value === VALUES[i])).toHaveLength(keys);
  }

  const cases = [...FILES, ...(engine === 'lsm' ? TABLE_FILES : [])].flatMap(([file, outcomes]) =>
    Object.entries(outcomes).map(([damage, outcome]) => [file, damage as Damage, outcome] as const),
  );
  const others = cases.filter(([file, damage]) => pinned && !pinned[file]?.includes(damage));
  const selected = sweep(
    cases.filter((each) => !others.includes(each)),
    others,
  );

  test.each(selected)('if %s is %s, the node %s', async (file, damage, outcome) => {
    fs.cpSync(template, a.here.path, { recursive: true });
    const directory = a.here.at(last);
    // This is the state after a crash at the start of a compaction.
    if (file === 'log.old') fs.renameSync(join(directory, 'log'), join(directory, file));
    const damaged = pathOf(directory, file);
    DAMAGE[damage](damaged);
    const originals = filesIn(directory).filter(
      ({ path }) => path === damaged || DATA_FILE.test(basename(path)),
    );
    const isSetAside = () => fs.readdirSync(directory).some((name) => name.includes('.damaged-'));

    if (outcome === 'stops') {
      await expect(cluster.start(a.here.path)).rejects.toThrow(/Restore it|move that file/);
      await cluster.stop();
      expect(filesIn(directory)).toEqual(expect.arrayContaining(originals));
      DAMAGE.missing(damaged);
      expect(await dumped(directory)).toEqual(RECORDS);
      return;
    }

    const node = await cluster.start(a.here.path);
    // Some damage is found only by a read.
    while (outcome === 'rebuilds' && !isSetAside())
      await call(cluster.ports.at(-1)!, 'MGET', ...KEYS).catch(() => undefined);
    const needsSalvage = outcome === 'rebuilds' && size === 1;
    if (needsSalvage) await until(() => node.healthProblem()?.includes('salvage') === true);
    else {
      // Wait for the restart that follows damage found by a read.
      await until(
        () =>
          outcome === 'serves' ||
          fs
            .readdirSync(directory)
            .some((name) => /^(snapshot|log|watermark)\.damaged-/.test(name)),
      );
      await cluster.untilHealthy();
      expect(await cluster.send('MGET', ...KEYS)).toEqual(VALUES);
    }
    await cluster.stop();

    if (needsSalvage) await expectSalvage(directory, engine === 'lsm' && METADATA.test(file));
    else expect(await dumped(directory)).toEqual(RECORDS);
    await cluster.stop();
    expect(isSetAside()).toBe(outcome === 'rebuilds');
    if (outcome === 'serves') return;
    // The WAL may have grown before the damage was found.
    const kept = filesIn(directory);
    const lost = originals.filter(
      ({ bytes }) => !kept.some((each) => bytes.equals(each.bytes.subarray(0, bytes.length))),
    );
    expect(lost.map(({ path }) => path)).toEqual([]);
  });
}
