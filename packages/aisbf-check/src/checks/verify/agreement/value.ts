import { isOlderVersion, lacksVersionEndpoint, OLDEST_RELEASE, releaseOf, WITHOUT_VERSION } from '../../../contracts/supported-releases.js';
import type { CheckContext } from '../../../engine/check.js';
import { fetchJsonBody, type Reading, readerOf } from '../../../engine/endpoint.js';
import { applyExpression } from '../../../engine/jmespath.js';
import { end, type Judging } from '../../../engine/judging.js';
import { asIdentity, asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import { fail } from '../../../engine/results.js';
import type { Bearer, HttpRequest } from '../../../model/probe-request.js';
import type { Json } from '../../../model/test-result.js';
import type { AgreementItem } from './items.js';

/** Ends the test case if the projection fails. */
function applyProjection(json: unknown, { item }: AgreementItem, evidence: readonly string[]): Json {
  const projection = applyExpression(item.project, json);
  if ('value' in projection) return projection.value;
  const reason = `the projection of ${item.id} cannot be applied to the response: ${projection.error}`;
  return end(fail('garbage', reason, evidence, { status: 200 }));
}

function* bearerOf(ctx: CheckContext, node: string, { reader, endpoint = 'providers' }: AgreementItem): Judging<Bearer> {
  if (reader.kind === 'nobody') return asNobody;
  return reader.kind === 'global' ? yield* readerOf(ctx, node, endpoint) : asIdentity(reader.id);
}

export interface ItemOnNode {
  readonly node: string;
  readonly agreementItem: AgreementItem;
}

/**
 * Returns a node's version. In 2 cases it returns the declared release instead, to avoid reporting a false difference:
 * - The node's version is the declared release plus a suffix, such as `0.99.92.post1`.
 * - The node has no version endpoint, and the declared release is too old to have one.
 */
function* readVersion(ctx: CheckContext, request: HttpRequest, item: AgreementItem): Judging<Reading<Json>> {
  const { release = '' } = ctx.cluster;
  const { view } = yield* answered(request);
  if (lacksVersionEndpoint(view))
    return { value: isOlderVersion(release, OLDEST_RELEASE) ? release : WITHOUT_VERSION, evidence: [request.key] };
  const { value, evidence } = yield* fetchJsonBody(ctx, request, 'version');
  const version = applyProjection(value, item, evidence);
  return { value: typeof version === 'string' && releaseOf(version) === release ? release : version, evidence };
}

/** Ends the test case if the node does not return the item. */
export function* itemValue(ctx: CheckContext, { node, agreementItem }: ItemOnNode): Judging<Reading<Json>> {
  const bearer = yield* bearerOf(ctx, node, agreementItem);
  const request = getRequest(ctx, { to: toNode(node), bearer, path: agreementItem.item.path });
  if (agreementItem.endpoint === 'version') return yield* readVersion(ctx, request, agreementItem);
  const { value, evidence } = yield* fetchJsonBody(ctx, request, agreementItem.endpoint);
  return { value: applyProjection(value, agreementItem, evidence), evidence };
}
