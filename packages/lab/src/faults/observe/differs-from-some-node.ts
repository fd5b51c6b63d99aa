import type { Lab } from '../../lab.js';

/**
 * Returns whether a node shows a symptom that at least one other node, if there is any, does not. It need not be the only one `showing`
 * it, because the same fault may be injected on several nodes.
 */
export const differsFromSomeNode = (node: string, showing: readonly string[], { nodes }: Pick<Lab, 'nodes'>): boolean =>
  showing.includes(node) && (nodes.length === 1 || showing.length < nodes.length);
