import type { EndpointId } from '../../../contracts/contract.js';
import { type Check, defineCheck } from '../../../engine/check.js';
import { nodeEndpoint } from '../../../engine/endpoint.js';
import { globalIdentities, probedNodes } from '../../../engine/nodes.js';
import { fail, notEvaluated, pass } from '../../../engine/results.js';
import { endpointReadCost } from '../../cost-estimates.js';

/** `empty` means that a listing has no model. */
export interface NodeModelsKind {
  readonly code: 'empty';
  readonly data: {
    /** The id of the listing endpoint. */
    readonly item: string;
    readonly models: number;
  };
}

const CHECK = 'node-models';
const LISTINGS = ['models', 'models-v1', 'models-global'] as const satisfies readonly EndpointId[];

export const nodeModels: Check<NodeModelsKind> = defineCheck({
  id: CHECK,
  title: 'every node serves the model listings',
  layer: 'node',
  severity: 'error',
  version: 1,
  usualCost: endpointReadCost,
  notApplicable: (ctx) => (probedNodes(ctx.cluster).length === 0 ? 'every node is drained' : undefined),
  needs: () => [[]],
  cells: (ctx) => probedNodes(ctx.cluster).flatMap(({ id }) => LISTINGS.map((part) => ({ check: CHECK, node: id, part }))),
  // The test cases of one listing share their cost. Every node gets 1 request for the listing, and 1 for each global token to find a valid token.
  sharesCost: ({ part }) => part,
  worstCase: (_test, ctx) => ({
    requests: (1 + globalIdentities(ctx.cluster).length) * probedNodes(ctx.cluster).length,
    completions: 0,
  }),
  *judge({ node = '', part }, ctx) {
    const listing = LISTINGS.find((id) => id === part);
    if (listing === undefined) return notEvaluated('withheld', `${part} of ${node} was not requested`, [], { because: 'not-asked' });
    const { value, evidence } = yield* nodeEndpoint(ctx, node, listing);
    const modelCount = ctx.contract.modelIdsOf(value).length;
    if (modelCount === 0) return fail('empty', `${node} lists no models`, evidence, { item: listing });
    return pass(`${node} lists ${modelCount} ${modelCount === 1 ? 'model' : 'models'}`, evidence, { models: modelCount });
  },
});
