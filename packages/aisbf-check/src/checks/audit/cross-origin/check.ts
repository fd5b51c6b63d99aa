import { httpResponseOf, responseView } from '../../../contracts/http-response.js';
import { balancerRootRequests } from '../../../engine/balancer/balancer-roots.js';
import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { type Judging, observe, observeAll, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { asNobody, factorsOf, toNode } from '../../../engine/probes/http.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { requestKey } from '../../../model/key.js';
import type { Destination, HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';

const CHECK = 'cross-origin';
/** This name is reserved (RFC 2606), so it is on no list of allowed origins. */
const ORIGIN = 'https://aisbf-check.example';
const HEADER = 'access-control-allow-origin';

export interface CrossOriginKind {
  readonly code: 'origin-doubled';
  /** `allowedOrigins` holds the joined values of the header. */
  readonly data: { readonly allowedOrigins: string };
}

type Result = TestResult<CrossOriginKind>;

/** Returns a `GET /` as a browser sends it for a script of another site. */
function crossOriginRequest({ contract }: CheckContext, to: Destination): HttpRequest {
  const requestFields = { to, bearer: asNobody, method: 'GET', path: contract.endpoints.root.path, headers: { origin: ORIGIN } } as const;
  return { kind: 'http', key: requestKey(requestFields), effect: 'read', factors: factorsOf(to, asNobody), ...requestFields };
}

function* judgeTarget(ctx: CheckContext, to: Destination): Judging<Result> {
  const request = crossOriginRequest(ctx, to);
  const http = httpResponseOf(yield* observe(request));
  const evidence = [request.key];
  // `node-health` and `balancer-parity` report why the root page is missing.
  if (http?.status !== 200 || !ctx.contract.endpoints.root.schema.safeParse(responseView(http).json).success)
    return notApplicable('inconclusive', "the response is not a node's root page", evidence, { because: 'not-exposed' });
  const allowedOrigins = http.headers[HEADER];
  // Browsers join the values and compare the whole string (Fetch Standard, "CORS check"), so 2 values allow no origin.
  if (allowedOrigins?.includes(','))
    return fail('origin-doubled', `Access-Control-Allow-Origin has several values: ${allowedOrigins}`, evidence, { allowedOrigins });
  return pass(`Access-Control-Allow-Origin is ${allowedOrigins ?? 'not sent'}`, evidence);
}

/** `balancer-parity` sends these `GET /` requests one after the other. This check waits for them, so that it does not disturb their order. */
const sequentialBalancerRequests = (ctx: CheckContext): readonly HttpRequest[] => balancerRootRequests(ctx).filter(({ inTurn }) => inTurn);

/** If a node already sends several values, the balancer only passes them on and does not fail. */
function* judgeBalancer(ctx: CheckContext): Judging<Result> {
  yield* observeAll(sequentialBalancerRequests(ctx));
  const result = yield* judgeTarget(ctx, { kind: 'balancer' });
  if (result.status !== 'fail') return result;
  const nodeResults = yield* together(probedNodes(ctx.cluster).map(({ id }) => judgeTarget(ctx, toNode(id))));
  if (nodeResults.every(({ status }) => status !== 'fail')) return result;
  return notApplicable('inconclusive', 'a node sends several values itself', result.evidence, { because: 'nodes-fail-too' });
}

export const crossOrigin: Check<CrossOriginKind> = defineCheck({
  id: CHECK,
  title: 'every declared address names at most one allowed origin to browsers',
  layer: 'balancer',
  severity: 'warning',
  version: 1,
  stage: () => 'audit',
  usualCost: () => [costOfReads(1)],
  notApplicable: ({ cluster }) => (probedNodes(cluster).length === 0 ? 'every node is drained' : undefined),
  needs: () => [[]],
  cells: ({ cluster }) => [
    ...probedNodes(cluster).map(({ id }) => ({ check: CHECK, node: id })),
    ...(cluster.entry === undefined ? [] : [{ check: CHECK, entry: 'balancer' as const }]),
  ],
  worstCase: ({ node }, ctx) => ({
    requests: node === undefined ? sequentialBalancerRequests(ctx).length + probedNodes(ctx.cluster).length + 1 : 1,
    completions: 0,
  }),
  judge: ({ node }, ctx) => (node === undefined ? judgeBalancer(ctx) : judgeTarget(ctx, toNode(node))),
});
