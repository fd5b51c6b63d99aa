import { z } from 'zod';
import type { ResponseView } from './contract.js';

const LOCKED = 'needs_reauth';

const healthSchema = z.record(z.string(), z.looseObject({ status: z.string() }));

/** For this page, a node reads the state of every global provider from its `cache`, and calls none of them. It needs a global token. */
export const providerHealth = {
  path: '/api/v1/providers/health',
  /** Returns all providers, those that the node would call, and the locked ones. Returns undefined if the response is not that page. */
  read({ status, json }: ResponseView): Readonly<Record<'all' | 'available' | 'locked', readonly string[]>> | undefined {
    const health = status === 200 ? healthSchema.safeParse(json).data : undefined;
    const all = Object.keys(health ?? {});
    const withStatus = (wanted: string): readonly string[] => all.filter((provider) => health?.[provider]?.status === wanted);
    return health && { all, available: withStatus('ok'), locked: withStatus(LOCKED) };
  },
} as const;

const degradedSchema = z.looseObject({
  status: z.literal('degraded'),
  providers: z.record(z.string(), z.looseObject({ status: z.string(), upstream_status: z.number().optional().catch(undefined) })),
});

/** Returns the locks that a response of `/health` lists. It names a user's own provider `uUSER-ID:PROVIDER`. */
export function locksInHealth({
  json,
}: Pick<ResponseView, 'json'>): readonly { readonly provider: string; readonly status: number | undefined }[] {
  const providers = Object.entries(degradedSchema.safeParse(json).data?.providers ?? {});
  return providers.filter(([, { status }]) => status === LOCKED).map(([provider, lock]) => ({ provider, status: lock.upstream_status }));
}
