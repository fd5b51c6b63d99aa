import type { Cost, CostPart } from './check.js';

/** Returns the cost of requests that are not chats. Parts with the same `sharedAs` name are counted once. */
export const reads = (requests: number, sharedAs?: string): CostPart => ({ requests, completions: 0, sharedAs });

/** Returns the cost of chats, each of which is a request and a completion. */
export const chats = (completions: number, sharedAs?: string): CostPart => ({ requests: completions, completions, sharedAs });

export const sumOfCosts = (costs: readonly Cost[]): Cost => ({
  requests: costs.reduce((sum, { requests }) => sum + requests, 0),
  completions: costs.reduce((sum, { completions }) => sum + completions, 0),
});

/** Returns a function that adds up the parts of one test case after the other. The first test case with a shared part pays for it. */
export function costCounter(): (parts: readonly CostPart[]) => Cost {
  const paid = new Set<string>();
  const isUnpaid = ({ sharedAs }: CostPart): boolean => {
    if (sharedAs === undefined) return true;
    const isNew = !paid.has(sharedAs);
    paid.add(sharedAs);
    return isNew;
  };
  return (parts) => sumOfCosts(parts.filter(isUnpaid));
}
