/** Tracks the active network faults, so that a heal step can end them by name. */

import { healableIds } from '../../scenario/model/step-ids';

export class LinkChanges {
  /**
   * The network rules of the active faults. The outer key is a name that a heal step can use, such
   * as `cut`; the inner key identifies one execution of the fault step, such as `cut #2`.
   */
  private readonly healedBy = new Map<string, Map<string, readonly string[]>>();

  /**
   * Records the network rules, such as blocked links, that a fault step added.
   * @param id identifies one execution of the step, such as `cut #2`; healing `cut` also ends it
   */
  add(id: string, rules: readonly string[]): void {
    for (const name of healableIds(id)) this.healedBy.getOrInsert(name, new Map()).set(id, rules);
  }

  /** Ends all link faults with this name, and returns their rules in the order they were added. */
  end(name: string): string[] {
    const ended = [...(this.healedBy.get(name) ?? [])];
    for (const [id] of ended) {
      for (const other of healableIds(id)) {
        const changes = this.healedBy.get(other)!;
        changes.delete(id);
        if (changes.size === 0) this.healedBy.delete(other);
      }
    }
    return ended.flatMap(([, rules]) => rules);
  }
}
