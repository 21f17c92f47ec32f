/**
 * Tests an answer of `/may-stop` against the future. A case runs twice with the same seed and faults,
 * and only one of the runs stops the node. Requests decide which keys have a quorum in each.
 */

import { type Address, nodeName, parseAddress } from '../../../../src/host/base/address';
import { DRAIN_TICKS } from '../../../../src/node/cluster/drain';
import { findStopProblem, type StopProblem } from '../../../../src/node/cluster/health';
import { oneOf, someOf } from '../../../../src/search/generate/random-choice';
import { RandomRoot } from '../../../../src/simulation/random';
import { commandOf, ProductionCluster } from '../../../support/production-cluster';
import { drawCase, type Fault, type StopCase } from './stop-cases';

const KEYS = Array.from({ length: 24 }, (_, i) => `key ${i}`);
/** Long enough for the failure detector, a rebuild and a ring change. */
const SETTLE_SECONDS = 45;
/** Longer than a request's timeout. */
const REQUEST_SECONDS = 6;

export interface StopTrial {
  /** The answers that were tested. */
  readonly answers: ('yes' | 'wait' | 'never')[];
  readonly violations: string[];
}

export function problemOf(sim: ProductionCluster, node: Address): StopProblem | undefined {
  return findStopProblem(reactorOf(sim, node).main.node.queries);
}

export function runStopTrial(seed: string): StopTrial {
  const random = new RandomRoot(seed);
  const drawn = drawCase(random.stream('case'));
  const control = begin(drawn, seed);
  const asked = runningNodes(control).map((node) => ({ node, problem: problemOf(control, node) }));
  const draw = random.stream('node');
  const trial: StopTrial = { answers: [], violations: [] };
  const report = (node: Address, problems: readonly string[]) => {
    const faults = drawn.faults.map(({ kind, nodes }) => `${kind} ${nodes.join()}`).join('; ');
    for (const problem of problems) trial.violations.push(`n${node}: ${problem} (${faults})`);
  };

  const willing = asked.filter(({ problem }) => problem === undefined);
  const expected = willing.length > 0 ? observe(control) : undefined;
  for (const { node } of someOf(draw, willing, 2)) {
    const sim = begin(drawn, seed).inject({ stop: { nodes: [node] } });
    trial.answers.push('yes');
    report(node, compare(expected!, observe(sim.wait(0.2)), node, drawn.faults));
  }

  const refusing = asked.filter(({ problem }) => problem !== undefined);
  if (refusing.length > 0) {
    const { node, problem } = oneOf(draw, refusing);
    trial.answers.push(problem!.isFinal ? 'never' : 'wait');
    report(node, testRefusal(begin(drawn, seed), node, problem!, drawn.faults));
  }
  return trial;
}

/** Runs a case up to the question. Clients keep writing, because an idle node cannot judge its disk. */
function begin({ spec, faults, seconds }: StopCase, seed: string): ProductionCluster {
  const sim = new ProductionCluster(spec, seed).wait(8);
  send(sim, 1, 'put', KEYS);
  sim.wait(1);
  for (const fault of faults) fault.begin(sim);
  return keepWriting(sim, seconds);
}

function keepWriting(sim: ProductionCluster, seconds: number): ProductionCluster {
  for (let second = 0; second < seconds; second++) {
    const nodes = runningNodes(sim);
    const keys = KEYS.filter((_, i) => i % 2 === second % 2).map((key) => `other ${key}`);
    if (nodes.length > 0) send(sim, nodes[second % nodes.length]!, 'put', keys);
    sim.wait(1);
  }
  return sim;
}

interface Service {
  /** For each operation and key, the nodes through which it succeeded. */
  readonly served: ReadonlyMap<string, readonly Address[]>;
  /** The nodes that pass their health check in the end. */
  readonly ready: readonly Address[];
}

function observe(sim: ProductionCluster): Service {
  const end = sim.application.now + 1000 * SETTLE_SECONDS;
  const served = new Map<string, Address[]>();
  const request = (node: Address, operation: 'read' | 'put') => {
    send(sim, node, operation, KEYS, (key) => {
      const name = `${operation} ${key}`;
      served.set(name, [...(served.get(name) ?? []), node]);
    });
  };
  for (const node of runningNodes(sim)) request(node, 'read');
  // Concurrent writes of a key may end as unknown even with a quorum, so the nodes take turns.
  for (const node of runningNodes(sim)) {
    request(node, 'put');
    sim.wait(REQUEST_SECONDS);
  }
  sim.wait(Math.max(0, end - sim.application.now) / 1000);
  const ready = runningNodes(sim).filter((node) => !reactorOf(sim, node).healthProblem());
  return { served, ready };
}

function send(
  sim: ProductionCluster,
  node: Address,
  operation: 'read' | 'put',
  keys: readonly string[],
  onSuccess?: (key: string) => void,
): void {
  const { kernel, now } = sim.application;
  kernel.at(now + 1, 'application', () => {
    if (!runningNodes(sim).includes(node)) return;
    for (const key of keys)
      sim.submit(node, commandOf(operation, key, 'value'), ({ outcome }) => {
        if (outcome === 'ok') onSuccess?.(key);
      });
  });
}

/** What works without the stop must work with it: through some node, and through each ready one with no fault of its own. */
function compare(control: Service, stopped: Service, node: Address, faults: readonly Fault[]) {
  const isFaultless = (each: Address) =>
    each !== node &&
    control.ready.includes(each) &&
    faults.every(({ nodes }) => nodes.length > 1 || nodes[0] !== each);
  const lost = [...control.served].filter(([request, before]) => {
    const after = stopped.served.get(request);
    if (after === undefined) return true;
    return before.some((each) => isFaultless(each) && !after.includes(each));
  });
  const isServing = stopped.served.size > 0;
  const isDark = isServing && control.ready.length > 0 && stopped.ready.length === 0;
  return [
    ...(lost.length > 0 ? [`its stop fails ${lost.map(([request]) => request).join(', ')}`] : []),
    ...(isDark ? ['its stop leaves no node ready'] : []),
  ];
}

/** The return of the named nodes must end a wait, and that of all nodes must not end a final refusal. */
function testRefusal(
  sim: ProductionCluster,
  node: Address,
  { text, isFinal }: StopProblem,
  faults: readonly Fault[],
): string[] {
  const named = (/waiting for (.*)/.exec(text)?.[1] ?? '').split(' ').map(parseAddress);
  const isNamed = ({ kind, nodes, isOnNetwork }: Fault) =>
    nodes.some((each) => named.includes(each)) ||
    (kind === 'removal' && text.includes('ring change')) ||
    // A node that is cut off cannot tell that the fault is its own, and names all of its peers.
    (isOnNetwork && nodes.length === 1 && nodes[0] === node);
  // A node that is still draining cannot be started again.
  sim.wait(DRAIN_TICKS / 1000);
  for (const fault of faults) if (isFinal || isNamed(fault)) fault.end(sim);
  const later = problemOf(keepWriting(sim, SETTLE_SECONDS), node);
  const isRight = isFinal ? later !== undefined : later?.isFinal !== false;
  const returned = isFinal ? 'all nodes' : named.map((each) => nodeName(each ?? 0)).join();
  return isRight ? [] : [`"${text}" is "${later?.text ?? 'ok'}" after the return of ${returned}`];
}

function runningNodes(sim: ProductionCluster): Address[] {
  const { kernel } = sim.application;
  return kernel
    .upNodes()
    .filter((node) => !kernel.isPaused(node) && reactorOf(sim, node).isServing);
}

function reactorOf(sim: ProductionCluster, node: Address) {
  return sim.application.deployment!.server(node).reactor!;
}
