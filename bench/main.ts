/**
 * `make bench`: prints the simulator's performance figures, most as ratios to a baseline measured
 * in the same run. It asserts nothing.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Application } from '../src/experiment/application';
import { DbgLog } from '../src/course/dbg-log';
import { readConf } from '../src/scenario/formats/conf/read';
import type { Scenario } from '../src/scenario/model/scenario';
import { asHeartbeat } from '../src/node/membership/protocols';
import { fanOutFor } from '../src/node/membership/heartbeat/fan-out';
import { rowsThatFit } from '../src/node/membership/heartbeat/heartbeat-messages';
import { Scheduler } from '../src/simulation/scheduler';
import { repairLines } from './anti-entropy';
import { averagingChild, measureAveraging } from './averaging';
import { bareGossip } from './bare-gossip';
import { bareHeap } from './bare-heap';
import { inChild } from './child';
import { printGapTails } from './gap-tails';
import {
  measureEvents,
  type EventRate,
  scenarioEventsChild,
  type Variant,
  VARIANTS,
} from './scenario-events';
import { linearizabilityChild, printLinearizability } from './linearizability';
import { recoveryLines } from './log-recovery';
import { millionKeysLines, restartChild, returnChild } from './million-keys';
import { operationPathLines } from './operation-path';
import { ringLines } from './ring';
import { storeLines } from './store';
import { swimLines } from './swim';
import { swimChild } from './swim-cluster';

const ROOT = join(__dirname, '..');

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)]!;
}

function membership(nodes: number): Scenario {
  const text = `MAX_NNB: ${nodes}\nSINGLE_FAILURE: 1\n`;
  return readConf('bench.conf', Buffer.from(text)).scenario;
}

/** Times the CLI end to end, alternating with `node -e 0`. */
function wholeProgram(): void {
  const folder = mkdtempSync(join(tmpdir(), 'ringsim-bench-'));
  const time = (args: string[]) => {
    const startedAt = performance.now();
    spawnSync(process.execPath, args, { cwd: folder });
    return performance.now() - startedAt;
  };
  const bare: number[] = [];
  const ours: number[] = [];
  for (let run = 0; run < 15; run++) {
    bare.push(time(['-e', '0']));
    ours.push(time([join(ROOT, 'Application'), join(ROOT, 'testcases', 'create.conf')]));
  }
  rmSync(folder, { recursive: true });
  const [a, b] = [median(ours), median(bare)];
  print('./Application testcases/create.conf', `${a.toFixed(0)} ms`, {
    reference: `node -e 0: ${b.toFixed(0)} ms`,
    ratio: `${(a / b).toFixed(1)} times as long`,
    goal: 'at most 3 times as long',
  });
}

/** Times one scheduler pop and push with `pending` entries queued. */
function queue(pending: number, published: string, goal: string): void {
  const rounds = 2_000_000;
  const delays = new Int32Array(1 << 16);
  for (let i = 0; i < delays.length; i++) delays[i] = 1 + (Math.imul(i, 0x9e3779b1) >>> 22);
  const scheduler = new Scheduler({ lanes: 6, ranks: 1 });
  const put = (i: number) =>
    scheduler.schedule(scheduler.now + delays[i & 0xffff]!, 0, 0, 1, 1, 0, 0, 0, 0, undefined);
  for (let i = 0; i < pending; i++) put(i);
  const round = () => {
    const startedAt = performance.now();
    for (let i = 0; i < rounds; i++) {
      scheduler.take(Number.MAX_SAFE_INTEGER);
      put(i);
    }
    return ((performance.now() - startedAt) * 1e6) / rounds;
  };
  const ns = median([round(), round(), round(), round(), round()]);
  const heap = bareHeap(pending, rounds, delays);
  print(`scheduler, pop and push, ${pending} pending`, `${ns.toFixed(0)} ns`, {
    reference: `minimal binary heap: ${heap.toFixed(0)} ns; published figure for a minimal timing wheel: ${published} ns`,
    ratio: (ns / heap).toFixed(2),
    goal,
  });
}

/** Compares heartbeat gossip with a minimal loop that performs the same merges. */
function gossip(nodes: number, ticks: number): void {
  const { cluster, network } = membership(nodes);
  const { failTicks, removeTicks } = asHeartbeat(cluster.membership)!;
  const fanOut = fanOutFor(nodes, failTicks, removeTicks);
  const rows = rowsThatFit(network.maxMessageBytes) - 1;
  const joined = 60;
  const scenario = { ...membership(nodes), durationTicks: joined + ticks, faults: [] };
  const once = () => {
    const application = new Application(scenario, '1');
    application.simulation.advance(joined);
    const before = protocolEvents(application);
    const startedAt = performance.now();
    application.advance();
    const seconds = (performance.now() - startedAt) / 1000;
    const { delivered, timers } = protocolEvents(application);
    const events = delivered - before.delivered + timers - before.timers;
    return { events: events / seconds, message: seconds / (delivered - before.delivered) };
  };
  const bare = () => {
    const { merges, seconds } = bareGossip(nodes, ticks, fanOut, rows);
    return seconds / merges;
  };
  once();
  bare();
  const pairs = Array.from({ length: 5 }, () => ({ ours: once(), bare: bare() }));
  const events = median(pairs.map(({ ours }) => ours.events));
  const ratio = median(pairs.map((pair) => pair.ours.message / pair.bare));
  const bareNs = 1e9 * median(pairs.map((pair) => pair.bare));
  print(`gossip, ${nodes} nodes, fan-out ${fanOut}`, `${(events / 1e6).toFixed(2)} M events/s`, {
    reference: `minimal loop: ${bareNs.toFixed(0)} ns per message`,
    ratio: `${ratio.toFixed(2)} times as long per message`,
    goal: '1.5 times as long',
  });
}

/** Counts the events that ran protocol code: delivered messages and periodic timers. */
function protocolEvents({ simulation }: Application): { delivered: number; timers: number } {
  const { delivered } = simulation.net.counts;
  return { delivered, timers: simulation.now * simulation.upNodes().length };
}

const CLIENTS_AND_FAULTS = join(ROOT, 'testcases', 'minority.yaml');

/** Measures the cost of each event recording level on a scenario with clients and faults. */
function events(): void {
  const rounds = Array.from({ length: 3 }, () => {
    const paces = VARIANTS.map((variant) => [variant, measureEvents(CLIENTS_AND_FAULTS, variant)]);
    return Object.fromEntries(paces) as Record<Variant, EventRate>;
  });
  const bare = median(rounds.map((round) => round['no fingerprint'].eventsPerSecond));
  for (const variant of VARIANTS) {
    const pace = median(rounds.map((round) => round[variant].eventsPerSecond));
    const cost = median(
      rounds.map(
        (round) => round['no fingerprint'].eventsPerSecond / round[variant].eventsPerSecond - 1,
      ),
    );
    print(`testcases/minority.yaml, ${variant}`, inMillions(pace), {
      reference: `no fingerprint: ${inMillions(bare)}`,
      ratio: `${(100 * cost).toFixed(0)}% more time`,
      goal: variant === 'outcomes' ? 'over 1 M events/s and under 20 % more time' : 'none',
    });
  }
}

/** Lengthens the same scenario, to check that the cost per event does not grow with run length. */
function slope(times: number): void {
  const pairs = Array.from({ length: 3 }, () => ({
    short: measureEvents(CLIENTS_AND_FAULTS, 'outcomes').eventsPerSecond,
    long: measureEvents(CLIENTS_AND_FAULTS, 'outcomes', times).eventsPerSecond,
  }));
  const ratio = median(pairs.map(({ short, long }) => short / long));
  const long = median(pairs.map((pair) => pair.long));
  const short = median(pairs.map((pair) => pair.short));
  print(`testcases/minority.yaml, ${times} times as long, outcomes`, inMillions(long), {
    reference: `original length: ${inMillions(short)}`,
    ratio: `${ratio.toFixed(2)} times as long per event`,
    goal: 'none',
  });
}

/** Figures for PeerSim's event-driven averaging gossip, measured on a similar idle machine. */
const PEERSIM = [
  { nodes: 1_000, reference: 'no figure', goal: 'none' },
  { nodes: 10_000, reference: '3.2 M events/s, 11,000 bytes per node', goal: 'faster' },
  { nodes: 100_000, reference: '1.6 M events/s, 1,800 bytes per node', goal: 'faster' },
  { nodes: 1_000_000, reference: '0.79 M events/s, 548 bytes per node', goal: 'faster, 500 bytes' },
];

/** Measures a small user-defined protocol at increasing cluster sizes. */
function averaging(): void {
  let smallest = 0;
  for (const { nodes, reference, goal } of PEERSIM) {
    // Run the largest size only once, because it takes as long as all the others together.
    const runs = (nodes < 1_000_000 ? [1, 2, 3] : [1]).map(() => measureAveraging(nodes));
    const pace = median(runs.map(({ eventsPerSecond }) => eventsPerSecond));
    const bytes = median(runs.map(({ bytesPerNode }) => bytesPerNode));
    const own = median(runs.map(({ ownBytesPerNode }) => ownBytesPerNode));
    const start = median(runs.map(({ startNsPerNode }) => startNsPerNode));
    if (smallest === 0) smallest = pace;
    const memory = `${bytes.toFixed(0)} bytes per node (${own.toFixed(0)} excluding Node.js itself), ${start.toFixed(0)} ns per node start`;
    print(`averaging gossip, ${nodes} nodes, fingerprint on`, `${inMillions(pace)}, ${memory}`, {
      reference: `PeerSim, measured separately: ${reference}`,
      ratio: `${(smallest / pace).toFixed(2)} times as long per event as with 1,000 nodes`,
      goal,
    });
  }
}

/** Times a seed sweep through the CLI. */
function seeds(count: number): void {
  const sweep = ['run', CLIENTS_AND_FAULTS, '--seeds', `1..${count}`, '--quiet'];
  const startedAt = performance.now();
  const child = spawnSync(process.execPath, [join(ROOT, 'Application'), ...sweep]);
  const seconds = (performance.now() - startedAt) / 1000;
  if (child.status !== 0) throw new Error(child.stderr.toString());
  print(`./Application testcases/minority.yaml --seeds 1..${count}`, `${seconds.toFixed(1)} s`, {
    reference: 'none',
    ratio: `${(count / seconds).toFixed(1)} seeds/s`,
    goal: 'none',
  });
}

function inMillions(eventsPerSecond: number): string {
  return `${(eventsPerSecond / 1e6).toFixed(2)} M events/s`;
}

/** Times a complete membership scenario, including log formatting, in a child process. */
function wholeRun(nodes: number, goal: string): void {
  const { seconds, peakKB } = inChild('whole run', [String(nodes)]) as WholeRun;
  const peak = `${(peakKB / 1024).toFixed(0)} MB`;
  print(`700 ticks, ${nodes} nodes`, `${seconds.toFixed(2)} s, ${peak}`, {
    reference: 'the original C++ implementations: 1 to 46 s at 100 nodes, no result at 1,000',
    ratio: '',
    goal,
  });
}

interface WholeRun {
  readonly seconds: number;
  readonly peakKB: number;
  /** The size of the log. Returned so that formatting is not optimized away. */
  readonly characters: number;
}

function wholeRunChild(nodes: number): WholeRun {
  const startedAt = performance.now();
  const scenario = membership(nodes);
  let characters = 0;
  const dbgLog = new DbgLog(scenario, ({ text }) => (characters += text.length));
  new Application(scenario, '1', [dbgLog]).advance();
  const seconds = (performance.now() - startedAt) / 1000;
  const peakKB = process.resourceUsage().maxRSS;
  return { seconds, peakKB, characters };
}

interface Comparison {
  readonly reference: string;
  readonly ratio: string;
  readonly goal: string;
}

function print(what: string, figure: string, { reference, ratio, goal }: Comparison): void {
  const target = goal === 'none' ? '' : `; target: ${goal}`;
  process.stdout.write(`${what}: ${figure}${ratio === '' ? '' : ` (${ratio})`}${target}\n`);
  if (reference !== 'none') process.stdout.write(`    ${reference}\n`);
}

/** The measurements that `inChild` can run, by name. */
const CHILDREN: Readonly<Record<string, (words: readonly string[]) => unknown>> = {
  events: scenarioEventsChild,
  'whole run': ([nodes]) => wholeRunChild(Number(nodes)),
  averaging: ([nodes]) => averagingChild(Number(nodes)),
  swim: swimChild,
  linearizability: linearizabilityChild,
  restart: ([keys]) => restartChild(Number(keys)),
  return: ([keys]) => returnChild(Number(keys)),
};

async function main(): Promise<void> {
  const [, , child, ...words] = process.argv;
  if (child !== undefined) {
    process.stdout.write(JSON.stringify(await CHILDREN[child]!(words)));
    return;
  }
  wholeProgram();
  queue(1_000, '20 to 39', 'at most twice the published figure');
  queue(100_000, '15 to 28', 'at most twice the published figure');
  queue(1_000_000, '204', 'none');
  gossip(10, 20_000);
  gossip(100, 1_000);
  gossip(1_000, 60);
  events();
  slope(8);
  averaging();
  for (const { what, figure, ...reference } of ringLines()) print(what, figure, reference);
  for (const { what, figure, ...reference } of swimLines()) print(what, figure, reference);
  for (const { what, figure, ...reference } of storeLines()) print(what, figure, reference);
  for (const { what, figure, ...reference } of operationPathLines()) print(what, figure, reference);
  for (const { what, figure, ...reference } of repairLines()) print(what, figure, reference);
  for (const { what, figure, ...reference } of recoveryLines()) print(what, figure, reference);
  for (const { what, figure, ...reference } of millionKeysLines()) print(what, figure, reference);
  printLinearizability();
  seeds(40);
  wholeRun(100, 'under 1 s');
  wholeRun(500, 'none');
  wholeRun(1_000, 'under 20 s and 500 MB');
  printGapTails();
}

void main();
