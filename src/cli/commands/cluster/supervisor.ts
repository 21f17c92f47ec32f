/** Supervises the node processes of `cluster`: relays their output and stops them on a signal. */

import { HOST, type PlannedNode } from './cluster-plan';
import { NodeProcess } from './node-process';
import { PROGRAM } from '../../process/program-name';
import { printLine } from '../../terminal/terminal';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export class ClusterSupervisor {
  private readonly nodes: NodeProcess[] = [];
  private isStopping = false;

  /**
   * Creates a supervisor for the node processes.
   * @param colorize applies a node's color to its output prefix
   */
  constructor(
    private readonly plan: readonly PlannedNode[],
    private readonly colorize: (node: number, text: string) => string,
  ) {}

  /** Starts the nodes and waits until all have exited. Returns true if a signal stopped them. */
  async run(): Promise<boolean> {
    for (const signal of SIGNALS) {
      process.once(signal, () => {
        this.isStopping = true;
        for (const node of this.nodes) node.stop();
      });
    }
    await Promise.all(this.plan.map((planned) => this.startNode(planned).waitUntilReady()));
    const running = this.nodes.find((node) => node.isRunning);
    if (running !== undefined && !this.isStopping) {
      const { port, grpcPort } = running.planned;
      if (grpcPort !== undefined)
        printLine(`To list the gRPC services: grpcurl -plaintext ${HOST}:${grpcPort} list`);
      printLine(`To connect: ${PROGRAM} kv --port ${port}, or redis-cli -p ${port}`);
    }
    await Promise.all(this.nodes.map(({ exited }) => exited));
    return this.isStopping;
  }

  private startNode(planned: PlannedNode): NodeProcess {
    const name = this.colorize(this.plan.indexOf(planned) + 1, planned.id);
    const node = new NodeProcess(planned, (line) => {
      printLine(`${name}: ${line}`);
    });
    this.nodes.push(node);
    void node.exited.then((cause) => {
      if (this.isStopping) return;
      printLine(`${name} exited (${cause}). To restart it: ${node.command}`);
    });
    return node;
  }
}
