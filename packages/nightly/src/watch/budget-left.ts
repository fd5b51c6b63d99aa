import type { Cluster } from 'aisbf-check';
import { costOf } from 'aisbf-check/runs';

type Budget = NonNullable<Cluster['budget']>;

/** The resources that one or more runs have used. */
export interface Spent {
  readonly requests: number;
  readonly completions: number;
  readonly tokens: number;
}

export const NOTHING_SPENT: Spent = { requests: 0, completions: 0, tokens: 0 };

export const addRunToSpent = (
  total: Spent,
  run: { readonly requests: number; readonly completions: number; readonly tokens?: number },
): Spent => ({
  requests: total.requests + run.requests,
  completions: total.completions + run.completions,
  tokens: total.tokens + (run.tokens ?? 0),
});

const remainderOf = (limit: number | undefined, spent: number): number | undefined =>
  limit === undefined ? undefined : Math.max(0, limit - spent);

/**
 * Returns the budget for the next run of the `watch` command. The budget in the cluster file applies to all runs of one `watch` together.
 * A budget has 4 optional limits. Its other fields (`price`) describe the price of tokens, and are passed on unchanged.
 */
export function budgetLeft({ requests, completions, tokens, cost, ...price }: Budget, spent: Spent): Budget {
  const remaining = {
    requests: remainderOf(requests, spent.requests),
    completions: remainderOf(completions, spent.completions),
    tokens: remainderOf(tokens, spent.tokens),
    cost: remainderOf(cost, costOf(spent.tokens, price) ?? 0),
  };
  return { ...price, ...Object.fromEntries(Object.entries(remaining).filter(([, value]) => value !== undefined)) };
}

/** Returns true if the budget allows no further request. */
export const isUsedUp = ({ requests }: Budget): boolean => requests === 0;
