import { httpResponseOf, responseView } from '../../contracts/http-response.js';
import { requestKey } from '../../model/key.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { type Judging, observe, observeAll, together } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, notApplicable, pass } from '../core/results.js';
import { asNobody, factorsOf, toNode } from '../probes/http.js';
import { balancerRoots } from '../scenarios/balancer-roots.js';

const CHECK = 'cross-origin';
/** This name is reserved (RFC 2606), so it is on no list of allowed origins. */
const ORIGIN = 'https://aisbf-check.example';
const HEADER = 'access-control-allow-origin';

/** The result codes and data of the `cross-origin` check. */
export interface CrossOriginKind {
  readonly code: 'origin-doubled';
  /** `allowedOrigins` holds the joined values of the header. */
  readonly data: { readonly allowedOrigins: string };
}

type Result = TestResult<CrossOriginKind>;

/** Returns a `GET /` as a browser sends it for a script of another site. */
function crossOriginRequest({ contract }: CheckContext, to: Destination): HttpRequest {
  const parts = { to, bearer: asNobody, method: 'GET', path: contract.endpoints.root.path, headers: { origin: ORIGIN } } as const;
  return { kind: 'http', key: requestKey(parts), effect: 'read', factors: factorsOf(to, asNobody), ...parts };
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

/** `balancer-parity` evaluates the order of these requests, so this check waits for them instead of sending in between. */
const orderedRoots = (ctx: CheckContext): readonly HttpRequest[] => balancerRoots(ctx).filter(({ inTurn }) => inTurn);

function* judgeBalancer(ctx: CheckContext): Judging<Result> {
  yield* observeAll(orderedRoots(ctx));
  const result = yield* judgeTarget(ctx, { kind: 'balancer' });
  if (result.status !== 'fail') return result;
  const nodes = yield* together(probedNodes(ctx.cluster).map(({ id }) => judgeTarget(ctx, toNode(id))));
  if (nodes.every(({ status }) => status !== 'fail')) return result;
  return notApplicable('inconclusive', 'a node sends several values itself', result.evidence, { because: 'nodes-fail-too' });
}

/** Tests that neither a node nor the balancer sends several `Access-Control-Allow-Origin` values, which browsers reject. */
export const crossOrigin: Check<CrossOriginKind> = defineCheck({
  id: CHECK,
  title: 'the balancer and every node name at most one allowed origin to browsers',
  layer: 'balancer',
  severity: 'warning',
  version: 1,
  notApplicable: ({ cluster }) => (probedNodes(cluster).length === 0 ? 'every node is drained' : undefined),
  needs: () => [[]],
  cells: ({ cluster }) => [
    ...probedNodes(cluster).map(({ id }) => ({ check: CHECK, node: id })),
    ...(cluster.entry === undefined ? [] : [{ check: CHECK, entry: 'balancer' as const }]),
  ],
  worstCase: ({ node }, ctx) => ({
    requests: node === undefined ? orderedRoots(ctx).length + probedNodes(ctx.cluster).length + 1 : 1,
    completions: 0,
  }),
  judge: ({ node }, ctx) => (node === undefined ? judgeBalancer(ctx) : judgeTarget(ctx, toNode(node))),
});
