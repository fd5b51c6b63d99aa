import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { nodeEndpoint } from '../../../engine/endpoint.js';
import type { Judging } from '../../../engine/judging.js';

export type ProviderModel = Extract<ModelRef, { readonly kind: 'provider' }>;

/**
 * Returns the models that a node lists as `PROVIDER/MODEL`, without the routes that choose among several models (rotations, autoselects).
 * It reads the public listing. Reading a user's own listing would make the node cache that user's configuration, and ignore later changes.
 *
 * @example The listed `alpha/chat-model` is returned as `{ kind: 'provider', id: 'alpha', model: 'chat-model' }`.
 */
export function* listedProviderModels(ctx: CheckContext, node: string): Judging<readonly ProviderModel[]> {
  const { value: listing } = yield* nodeEndpoint(ctx, node, 'models');
  const models = ctx.contract.modelIdsOf(listing).map((id) => ctx.contract.parseModel(id));
  return models.filter((model) => model?.kind === 'provider');
}
