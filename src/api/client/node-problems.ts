import { ClientError } from './client-error';

const AUTHENTICATION_ERROR = /^(?:NOAUTH|WRONGPASS|ERR AUTH)/;
const PROBLEMS_MAX = 100;
const LISTED_MAX = 5;

/** The latest connection problem of each node, for error messages. */
export class NodeProblems {
  private readonly problems = new Map<string, string>();

  /** @param problem undefined if the node works again */
  set(node: string, problem: string | undefined): void {
    const { problems } = this;
    problems.delete(node);
    if (problem !== undefined) problems.set(node, problem);
    if (problems.size > PROBLEMS_MAX) problems.delete(problems.keys().next().value!);
  }

  includesAll(nodes: readonly string[]): boolean {
    return nodes.every((node) => this.problems.has(node));
  }

  /** Describes the most recent problems. */
  list(): string[] {
    return [...this.problems].slice(-LISTED_MAX).map(([node, problem]) => `${node}: ${problem}`);
  }

  connectError(): ClientError {
    const isRejected = [...this.problems.values()].some((text) => AUTHENTICATION_ERROR.test(text));
    const message = `cannot connect to ${this.list().join('; ')}`;
    return new ClientError(isRejected ? 'AUTHENTICATION' : 'UNAVAILABLE', message);
  }
}
