/** Supervises the processes of `cluster`: relays their output and stops them on a signal. */

import { HOST, type PlannedNode, type PlannedProxy, proxyArgs, serveArgs } from './cluster-plan';
import { ServerProcess } from './server-process';
import { CLI_NAME } from '../../terminal/cli-name';
import { onStopSignal } from '../../../os/stop-signals';
import { printLine } from '../../terminal/terminal';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export class ClusterSupervisor {
  private readonly processes: ServerProcess[] = [];
  private isStopping = false;

  /**
   * Creates a supervisor for the node processes.
   * @param proxy undefined if no proxy is wanted
   * @param colorize applies a node's color to its output prefix
   */
  constructor(
    private readonly plan: readonly PlannedNode[],
    private readonly proxy: PlannedProxy | undefined,
    private readonly colorize: (node: number, text: string) => string,
  ) {}

  /** Starts the nodes and waits until all have exited. Returns true if a signal stopped them. */
  async run(): Promise<boolean> {
    onStopSignal(SIGNALS, () => {
      this.isStopping = true;
      for (const child of this.processes) child.stop();
    });
    const nodes = this.plan.map((node, i) =>
      this.start(this.colorize(i + 1, node.id), node.port, serveArgs(node)),
    );
    await Promise.all(nodes.map((node) => node.waitUntilReady()));
    const running = this.plan.find((_, i) => nodes[i]!.isRunning);
    if (running !== undefined && !this.isStopping) await this.announce(running);
    // The proxy outlives the nodes, because the user may have restarted them in other terminals.
    await Promise.all(this.processes.map(({ exited }) => exited));
    return this.isStopping;
  }

  /** Starts the proxy, if there is one, and prints how to connect. */
  private async announce(node: PlannedNode): Promise<void> {
    const proxy =
      this.proxy && this.start('proxy', this.proxy.port, proxyArgs(this.proxy, this.plan));
    await proxy?.waitUntilReady();
    if (this.isStopping) return;
    const { port } = proxy?.isRunning === true ? proxy : node;
    if (node.grpcPort !== undefined)
      printLine(`To list the gRPC services: grpcurl -plaintext ${HOST}:${node.grpcPort} list`);
    printLine(`To connect: ${CLI_NAME} kv --port ${port}, or redis-cli -p ${port}`);
  }

  private start(name: string, port: number, args: readonly string[]): ServerProcess {
    const child = new ServerProcess(port, args, (line) => {
      printLine(`${name}: ${line}`);
    });
    this.processes.push(child);
    void child.exited.then((cause) => {
      if (this.isStopping) return;
      printLine(`${name} exited (${cause}). To restart it: ${child.command}`);
    });
    return child;
  }
}
