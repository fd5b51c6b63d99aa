import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { nodeEndpoint } from '../../../engine/endpoint.js';
import type { Judging } from '../../../engine/judging.js';

type ProviderModel = Extract<ModelRef, { readonly kind: 'provider' }>;

/** Reads the public listing, because a user's own listings make the node ignore later changes to that user's configuration. */
export function* listedProviderModels(ctx: CheckContext, node: string): Judging<readonly ProviderModel[]> {
  const { value } = yield* nodeEndpoint(ctx, node, 'models');
  return ctx.contract
    .modelIdsOf(value)
    .map((id) => ctx.contract.parseModel(id))
    .filter((model) => model?.kind === 'provider');
}
