/** Gives each boot of an async plug-in a machine, on top of the host that it runs on. */

import { allNodes, nodeName } from '../../host/base/address';
import { addressOf } from '../../runtime/machine/addresses';
import type { Hardware, ProgramDisk } from '../../runtime/machine/hardware';
import { Lan, type LanDriver } from '../../runtime/machine/lan';
import { Machine } from '../../runtime/machine/machine';
import {
  APPS_EPOCH_MS,
  type CompiledProgram,
  type ProjectFiles,
} from '../../runtime/process-types';
import { Files } from '../../simulation/file-system';
import type { PluginHost } from './plugin-api';
import { DEFAULT_TICK_MICROS } from './plugin-time';
import type { NetworkOptions } from '../../simulation/network/emulnet';

/** The host of an async plug-in has these members, which are not public. */
export interface HostWithMachine {
  readonly tickMicros?: number | undefined;
  programDisk(): ProgramDisk;
  lan(): Lan;
}

export interface PluginMachines {
  add(host: PluginHost): PluginHost & { readonly machine: () => Machine };
  /** Returns a machine for an instance of the module that is on no node, and so has no effect. */
  readonly detached: () => Machine;
}

/** Returns the network of a cluster's nodes. */
export function lanOf(
  nodes: number,
  { localhost, splitReads = true }: Pick<NetworkOptions, 'localhost' | 'splitReads'>,
  driver: LanDriver,
): Lan {
  return new Lan({
    addressOf,
    nameOf: nodeName,
    exists: (node) => node <= nodes,
    all: () => allNodes(nodes),
    isLocalhostShared: localhost === 'shared',
    splitsReads: splitReads,
    checksListenAddress: false,
    ...driver,
  });
}

export function pluginMachines(program: CompiledProgram): PluginMachines {
  const { project } = program;
  const ignore = () => undefined;
  return {
    add: (host) => Object.assign(host, { machine: () => machineOf(host as never, project) }),
    detached() {
      const disk = { files: new Files(), wait: ignore };
      const hardware = { self: 0, boot: 0, random: { below: () => 1 }, project, send: ignore };
      return new Machine(
        { ...hardware, wallMs: () => APPS_EPOCH_MS, setTimer: () => ignore, disk: () => disk },
        lanOf(0, {}, { hasTcp: true, seed: 0, send: ignore }),
      );
    },
  };
}

function machineOf(host: PluginHost & HostWithMachine, project: ProjectFiles): Machine {
  const { self, boot, random, tickMicros = DEFAULT_TICK_MICROS } = host;
  const tickMs = tickMicros / 1000;
  const hardware: Hardware = {
    self,
    boot,
    random,
    project,
    wallMs: () => APPS_EPOCH_MS + host.wallNow() * tickMs,
    send: host.send.bind(host),
    setTimer: (delayMs, callback) =>
      host.cancel.bind(host, host.setTimer(Math.ceil(delayMs / tickMs), callback)),
    disk: () => host.programDisk(),
  };
  return new Machine(hardware, host.lan());
}
