/** The compiled module of an async plug-in, of which each boot gets a fresh instance. */

import { program, realm } from '../../runtime/process/current-realm';
import { VirtualPromise } from '../../runtime/process/language/promise';
import { probes } from '../../runtime/process/probes';
import { type Boot, current } from './boot';
import { libraries } from './libraries';
import type { VariableWatch } from './variable-watch';

const DISK_STEPS_AT_BOOT_MAX = 10_000;

export class PluginModule {
  /** The compiled code reports here which variables a module declares, and which a function uses. */
  private readonly variables = {
    declare: (id: number, read: () => Record<string, unknown>) => current.scopes.set(id, read),
    use: undefined as VariableWatch['use'] | undefined,
  };
  /** Runs the top-level code, which sets `exports`. */
  private readonly main: () => unknown;
  private exports: unknown;

  constructor() {
    const exported = (namespace: unknown) => (this.exports = namespace);
    const hooks = { ...probes, exported, libraries, variables: this.variables };
    this.main = realm.evaluate(program.code, '$sim', hooks) as () => unknown;
  }

  /**
   * Creates an instance in a boot, and returns what `use` makes of its exports. No time passes, even
   * if they wait for files.
   */
  instantiate<T>(boot: Boot, use: (exports: unknown) => T): Awaited<T> {
    const { main } = this;
    const results: unknown[] = [];
    boot.firstTurn(() =>
      VirtualPromise.resolve(main())
        .then(() => use(this.exports))
        .then((result: unknown) => results.push(result)),
    );
    for (let i = 0; results.length === 0 && i < DISK_STEPS_AT_BOOT_MAX; i++) {
      const step = boot.skipDiskWait();
      if (step === undefined) break;
      boot.firstTurn(step);
    }
    boot.isStarting = false;
    if (results.length > 0) return results[0] as Awaited<T>;
    throw new TypeError(
      'top-level code and create cannot wait for a timer, a message or host.disk; move that work to an async function, and call it without await',
    );
  }

  /** Tells `watch` of the module's variables that `work` uses. */
  watching<T>(watch: VariableWatch, work: () => T): T {
    this.variables.use = watch.use;
    try {
      return work();
    } finally {
      this.variables.use = undefined;
    }
  }
}
