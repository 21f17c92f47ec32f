/** The nodes of `cluster` while they run: what they say, and their end. */

import type { PlannedNode } from './cluster-plan';
import { NodeProcess } from './node-process';
import { PROGRAM } from './program-name';
import { printLine } from './terminal';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export class ClusterRun {
  private readonly nodes: NodeProcess[] = [];
  private isStopping = false;

  /** @param colour gives what a node says its colour */
  constructor(
    private readonly plan: readonly PlannedNode[],
    private readonly colour: (node: number, text: string) => string,
  ) {}

  /** Starts the nodes; resolves once all have ended, with true where a signal asked for that. */
  async untilEnd(): Promise<boolean> {
    for (const signal of SIGNALS) {
      process.once(signal, () => {
        this.isStopping = true;
        for (const node of this.nodes) node.stop();
      });
    }
    await Promise.all(this.plan.map((planned) => this.startNode(planned).answers()));
    const running = this.nodes.find((node) => node.isRunning);
    if (running !== undefined && !this.isStopping) {
      const { port } = running.planned;
      printLine(`To talk to them: ${PROGRAM} kv --port ${port}, or redis-cli -p ${port}`);
    }
    await Promise.all(this.nodes.map(({ ended }) => ended));
    return this.isStopping;
  }

  private startNode(planned: PlannedNode): NodeProcess {
    const name = this.colour(this.plan.indexOf(planned) + 1, planned.id);
    const node = new NodeProcess(planned, (line) => {
      printLine(`${name}: ${line}`);
    });
    this.nodes.push(node);
    void node.ended.then((cause) => {
      if (this.isStopping) return;
      printLine(`${name} ended: ${cause}. To start it again: ${node.command}`);
    });
    return node;
  }
}
