import type { Cluster } from 'aisbf-check/runs';
import { costOf } from 'aisbf-check/runs';

type Budget = NonNullable<Cluster['budget']>;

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

/** The budget in the cluster file applies to all runs of one `watch` together. */
export function budgetLeft({ requests, completions, tokens, cost, ...price }: Budget, spent: Spent): Budget {
  const remaining = {
    requests: remainderOf(requests, spent.requests),
    completions: remainderOf(completions, spent.completions),
    tokens: remainderOf(tokens, spent.tokens),
    cost: remainderOf(cost, costOf(spent.tokens, price) ?? 0),
  };
  return { ...price, ...Object.fromEntries(Object.entries(remaining).filter(([, value]) => value !== undefined)) };
}

export const isUsedUp = ({ requests }: Budget): boolean => requests === 0;
