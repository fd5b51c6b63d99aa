import type { Cost, CostPart } from './check.js';

export const costOfReads = (requests: number, sharedAs?: string): CostPart => ({ requests, completions: 0, sharedAs });

export const costOfChats = (completions: number, sharedAs?: string): CostPart => ({ requests: completions, completions, sharedAs });

export const chatsFor = (purpose: string, completions: number, sharedAs?: string): CostPart => ({
  ...costOfChats(completions, sharedAs),
  purpose,
});

export const sumOfCosts = (costs: readonly Cost[]): Cost => ({
  requests: costs.reduce((sum, { requests }) => sum + requests, 0),
  completions: costs.reduce((sum, { completions }) => sum + completions, 0),
});

/** Returns a function to call once per test case. It sums that test case's parts, except for shared parts that an earlier call counted. */
export function costCounter(): (parts: readonly CostPart[]) => Cost {
  const countedNames = new Set<string>();
  return (parts) => {
    const newParts: CostPart[] = [];
    for (const part of parts) {
      if (part.sharedAs !== undefined) {
        if (countedNames.has(part.sharedAs)) continue;
        countedNames.add(part.sharedAs);
      }
      newParts.push(part);
    }
    return sumOfCosts(newParts);
  };
}
