import { isOlderVersion, lacksVersionEndpoint, OLDEST_RELEASE, releaseOf, WITHOUT_VERSION } from '../../../contracts/supported-releases.js';
import type { CheckContext } from '../../../engine/check.js';
import { freezeReason, freezingListingOf } from '../../../engine/config-freeze.js';
import { fetchJsonBody, type Reading, readerOf } from '../../../engine/endpoint.js';
import { applyExpression } from '../../../engine/jmespath.js';
import { toJson } from '../../../engine/json.js';
import { end, type Judging } from '../../../engine/judging.js';
import { absenceOf } from '../../../engine/missing-fields.js';
import { identityOf } from '../../../engine/nodes.js';
import { asIdentity, asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import { fail, needMissing, notEvaluated } from '../../../engine/results.js';
import { memoizePerObject } from '../../../model/once.js';
import type { Bearer, HttpRequest } from '../../../model/probe-request.js';
import type { Json } from '../../../model/test-result.js';
import type { AgreementItem } from './items.js';

/** Ends the test case if the projection fails. */
function applyProjection(json: unknown, { item, endpoint }: AgreementItem, evidence: readonly string[]): Json {
  if (item.project === undefined) return toJson(json);
  const projection = applyExpression(item.project, json);
  const absence = endpoint === undefined ? absenceOf(item.project, toJson(json)) : undefined;
  // Nodes always agree on a misspelt field.
  if (absence?.isMisspelt && item.expect === 'agree' && 'value' in projection && projection.value !== null)
    end(fail('garbage', `the projection of ${item.id} finds ${absence.text}`, evidence, { status: 200 }));
  if ('value' in projection) return projection.value;
  const reason = `the projection of ${item.id} cannot be applied to the response: ${projection.error}`;
  return end(fail('garbage', reason, evidence, { status: 200 }));
}

function* bearerOf(ctx: CheckContext, node: string, { reader, endpoint = 'providers' }: AgreementItem): Judging<Bearer> {
  if (reader.kind === 'nobody') return asNobody;
  if (reader.kind === 'global') return yield* readerOf(ctx, node, endpoint);
  const identity = identityOf(ctx.cluster, reader.id);
  return identity === undefined ? end(needMissing('an identity', `${reader.id} is not declared`)) : asIdentity(identity.id);
}

const pathOf = memoizePerObject((ctx: CheckContext) =>
  memoizePerObject(({ item, reader }: AgreementItem): string => {
    const username = reader.kind === 'identity' ? identityOf(ctx.cluster, reader.id)?.username : undefined;
    return item.request.replace(/^GET\s+/, '').replaceAll('{username}', encodeURIComponent(username ?? ''));
  }),
);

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

/** Ends the test case if its request would freeze the configuration of a user whom applications may use. */
function withholdIfFreezing({ cluster }: CheckContext, { item }: AgreementItem, path: string): void {
  if (item.mayFreezeConfig !== false || item.as === undefined) return;
  const username = identityOf(cluster, item.as)?.username;
  if (username === undefined || freezingListingOf(path, username, cluster) === undefined) return;
  const reason = `not sent: ${freezeReason(username)}. List as the dedicated test user, or add mayFreezeConfig: true to the item`;
  end(notEvaluated('withheld', reason, [], { because: 'would-freeze-config' }));
}

/** Ends the test case if the node does not return the item. */
export function* itemValue(ctx: CheckContext, { node, agreementItem }: ItemOnNode): Judging<Reading<Json>> {
  const path = pathOf(ctx)(agreementItem);
  withholdIfFreezing(ctx, agreementItem, path);
  const bearer = yield* bearerOf(ctx, node, agreementItem);
  const request = getRequest(ctx, { to: toNode(node), bearer, path });
  if (agreementItem.endpoint === 'version') return yield* readVersion(ctx, request, agreementItem);
  const { value, evidence } = yield* fetchJsonBody(ctx, request, agreementItem.endpoint);
  return { value: applyProjection(value, agreementItem, evidence), evidence };
}
