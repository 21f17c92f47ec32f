import { type Address, nodeName } from '../../host/base/address';

/** Formats a list of nodes as `n1, n2, n3 and 7 more`. */
export function formatNodeList(nodes: readonly Address[]): string {
  const first = nodes.slice(0, 3).map(nodeName).join(', ');
  return nodes.length > 3 ? `${first} and ${nodes.length - 3} more` : first;
}
