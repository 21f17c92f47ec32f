/** Checks a plug-in's messages, and keeps their names apart from those of other components. */

import type { Address } from '../../host/base/address';
import type { Catalog, Message } from '../../host/base/message';
import { SEGMENT_KIND } from '../../host/base/segment';
import { catalogOf, Declarations, type DeclarationTable, describeProblems } from './declarations';
import { describe, type FieldProblem } from './field-types';

export class PluginMessages {
  /** The messages as the network and the history name them. */
  readonly catalog: Catalog;
  /** Non-fatal plug-in errors. Each is added once, and the caller removes it after reporting it. */
  readonly warnings: Error[] = [];
  /** Whether the plug-in may open TCP connections. */
  readonly hasSegments: boolean;
  private readonly own: Declarations;
  private readonly qualified = new Map<string, string>();
  private readonly unqualified = new Map<string, string>();
  private readonly warned = new Set<string>();

  /**
   * @param prefix qualifies a name that is taken, as in `store.heartbeat`
   * @param others the messages that can occur in the same run
   */
  constructor(prefix: string, table: DeclarationTable, others: readonly Catalog[]) {
    this.own = new Declarations('message', table);
    this.hasSegments = SEGMENT_KIND in table;
    for (const name of this.own.names) {
      if (!others.some((catalog) => catalog.has(name))) continue;
      this.qualified.set(name, `${prefix}.${name}`);
      this.unqualified.set(`${prefix}.${name}`, name);
    }
    const renamed = this.own.names.map((name) => [this.qualified.get(name) ?? name, table[name]]);
    this.catalog = catalogOf(Object.fromEntries(renamed) as DeclarationTable);
  }

  /**
   * Returns what to send for a plug-in's message.
   * @throws TypeError if its kind is not declared, or the address or a field has the wrong type
   */
  toWire(to: Address, message: Message): Message {
    const problems = this.own.problemsOf(message);
    if (problems.length > 0) this.report(message, problems);
    if (!Number.isInteger(to))
      throw new TypeError(
        `${message.kind} was sent to ${describe(to)}, but addresses are integers`,
      );
    return withKind(message, this.qualified);
  }

  /** The name of the plug-in's TCP segments on the network, if it has any. */
  get segmentKind(): string | undefined {
    return this.hasSegments ? (this.qualified.get(SEGMENT_KIND) ?? SEGMENT_KIND) : undefined;
  }

  /** Adds a warning, unless there was one about the same subject or another item of its list. */
  warnOnce(subject: string, text: string): void {
    const id = subject.replace(/\[\d+]/g, '[]');
    if (this.warned.has(id)) return;
    this.warned.add(id);
    this.warnings.push(new RangeError(`${subject} ${text}`));
  }

  /** Returns a delivered message as the plug-in sent it, or undefined if it is not the plug-in's. */
  fromWire(message: Message): Message | undefined {
    if (!this.catalog.has(message.kind)) return undefined;
    return withKind(message, this.unqualified);
  }

  private report(message: Message, problems: readonly FieldProblem[]): void {
    if (problems.some(({ isDeliverable }) => !isDeliverable))
      throw new TypeError(describeProblems(message, problems));
    // The simulated network does not encode messages, so such fields arrive intact.
    for (const { path, text } of problems) this.warnOnce(message.kind + path, text);
  }
}

function withKind(message: Message, names: ReadonlyMap<string, string>): Message {
  const kind = names.size === 0 ? undefined : names.get(message.kind);
  return kind === undefined ? message : { ...message, kind };
}
