/** Installs the globals, and runs the program as a process. Each boot evaluates this module. */

import { activateProbes } from '../dormant-probes';
import type { VirtualProcess } from '../process-host';
import { captureAdvice } from './advice';
import { host, program, realm } from './current-realm';
import { awaitMain, raise, turn, wake } from './event-loop';
import { currentSite, execution, markStopped } from './execution';
import { installGlobals } from './globals';
import { microtasks } from './jobs';
import { probes } from './probes';
import { checkTimeZone } from './process';
import { longWaits } from './language/stuck-promises';
import { callerOf } from './system-call';

installGlobals();

export const virtualProcess: VirtualProcess = {
  start() {
    host.machine.attach(
      callerOf((callback) => {
        turn(callback, -1);
      }),
    );
    turn(() => {
      checkTimeZone(host.env['TZ']);
      const code = execution.onBlock ? activateProbes(program.code) : program.code;
      const main = (realm.evaluate(code, '$sim', probes) as () => unknown)();
      if (main === undefined) return;
      awaitMain(main as PromiseLike<unknown>);
      // Node.js evaluates such a module in a promise job, so other jobs precede `nextTick` callbacks.
      if (program.isModule) microtasks.drain();
    }, -1);
  },
  wake,
  site: currentSite,
  withAdvice: (problem) => captureAdvice()(problem),
  longWaits,
  signal(signal) {
    turn(() => {
      raise(signal);
    }, execution.site);
  },
  kill() {
    markStopped({ kind: 'killed' });
  },
};
