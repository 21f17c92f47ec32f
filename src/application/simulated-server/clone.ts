/**
 * Simulates an operator starting a duplicate of a running node from a backup, on another port of
 * the same machine. The duplicate serves no clients. Only its startup events are recorded, because
 * checks would attribute any other events to the original node.
 */

import type { StartupEvent } from '../../node/cluster/cluster-events';
import type { ClusterNodeOptions } from '../../node/cluster/cluster-host';
import type { DiskResult, Host, TimerId } from '../../host/host';
import { SimulatedDisk } from '../../simulation/disk';
import { runOn } from './action-timer';
import { type Backup, DataDirectory } from './data-directory';
import { SimulatedProcess } from './simulated-process';

class CloneExit extends Error {}

export class Clone {
  /** The cloned process; undefined once it has exited. */
  private process: SimulatedProcess | undefined;

  constructor(
    private readonly machine: Host,
    backup: Backup,
    options: ClusterNodeOptions,
  ) {
    const directory = new DataDirectory(
      new SimulatedDisk(machine.self, { latencyTicks: 0, maxRecords: Infinity }),
    );
    directory.restore(backup);
    let tokens = 0;
    const exit = () => {
      throw new CloneExit();
    };
    this.process = new SimulatedProcess(
      machine,
      {
        directory,
        abort: exit,
        restart: exit,
        record: (event) => {
          if (event.kind !== 'startup') return;
          const { kind, step, text } = event as StartupEvent;
          const labelled: StartupEvent = { kind, step, text: `clone: ${text}` };
          machine.record(labelled);
        },
        setTimer: (delay, kind, data = 0) =>
          this.after(delay, (clone) => {
            clone.onTimer(kind, data);
          }),
        disk: {
          table: directory.disk.table,
          submit: (operation) => {
            const token = ++tokens;
            this.after(0, ({ node }) => {
              const result = directory.disk.perform(operation) as DiskResult;
              node.handle({ kind: 'disk', token, result });
            });
            return token;
          },
        },
      },
      options,
    );
    this.after(1, (clone) => {
      clone.start();
    });
  }

  run(action: (clone: SimulatedProcess) => void): void {
    try {
      if (this.process !== undefined) action(this.process);
    } catch (error) {
      if (!(error instanceof CloneExit)) throw error;
      this.stop();
    }
  }

  stop(): void {
    this.process = undefined;
  }

  private after(delay: number, action: (clone: SimulatedProcess) => void): TimerId {
    return runOn(this.machine, delay, 'clone', this.run.bind(this, action));
  }
}
