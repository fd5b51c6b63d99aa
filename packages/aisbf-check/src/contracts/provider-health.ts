import { z } from 'zod';
import type { ResponseView } from './contract.js';

const healthSchema = z.record(z.string(), z.looseObject({ status: z.string() }));

/** For this page, a node reads the state of every global provider from its `cache`, and calls none of them. It needs a global token. */
export const providerHealth = {
  path: '/api/v1/providers/health',
  /** Returns all providers, and those that the node would call. Returns undefined if the response is not that page. */
  read({ status, json }: ResponseView): { readonly all: readonly string[]; readonly available: readonly string[] } | undefined {
    const health = status === 200 ? healthSchema.safeParse(json).data : undefined;
    const all = Object.keys(health ?? {});
    return health && { all, available: all.filter((provider) => health[provider]?.status === 'ok') };
  },
} as const;
