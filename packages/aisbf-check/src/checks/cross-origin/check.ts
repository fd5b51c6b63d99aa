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
/** A reserved name (RFC 2606): no list of allowed origins has it. */
const ORIGIN = 'https://aisbf-check.example';
const HEADER = 'access-control-allow-origin';

/** What `cross-origin` says of a node or the balancer. */
export interface CrossOriginKind {
  readonly code: 'origin-doubled';
  /** The values of the header, joined. */
  readonly data: { readonly allowedOrigins: string };
}

type Result = TestResult<CrossOriginKind>;

/** The public root, as a script of another site asks for it. */
function fromBrowser({ contract }: CheckContext, to: Destination): HttpRequest {
  const parts = { to, bearer: asNobody, method: 'GET', path: contract.endpoints.root.path, headers: { origin: ORIGIN } } as const;
  return { kind: 'http', key: requestKey(parts), effect: 'read', factors: factorsOf(to, asNobody), ...parts };
}

function* judgeAt(ctx: CheckContext, to: Destination): Judging<Result> {
  const request = fromBrowser(ctx, to);
  const http = httpResponseOf(yield* observe(request));
  const evidence = [request.key];
  // Why it is not there is for node-health and balancer-parity to say.
  if (http?.status !== 200 || !ctx.contract.endpoints.root.schema.safeParse(responseView(http).json).success)
    return notApplicable('inconclusive', "the response is not a node's root page", evidence, { because: 'not-exposed' });
  const allowedOrigins = http.headers[HEADER];
  // Browsers join the values and compare the whole (Fetch Standard, "CORS check"), so two allow no origin.
  if (allowedOrigins?.includes(','))
    return fail('origin-doubled', `Access-Control-Allow-Origin has several values: ${allowedOrigins}`, evidence, { allowedOrigins });
  return pass(`Access-Control-Allow-Origin is ${allowedOrigins ?? 'not sent'}`, evidence);
}

/** The order in which these arrive counts, so nothing may come between them. */
const orderedRoots = (ctx: CheckContext): readonly HttpRequest[] => balancerRoots(ctx).filter(({ inTurn }) => inTurn);

function* judgeBalancer(ctx: CheckContext): Judging<Result> {
  yield* observeAll(orderedRoots(ctx));
  const result = yield* judgeAt(ctx, { kind: 'balancer' });
  if (result.status !== 'fail') return result;
  const nodes = yield* together(probedNodes(ctx.cluster).map(({ id }) => judgeAt(ctx, toNode(id))));
  if (nodes.every(({ status }) => status !== 'fail')) return result;
  return notApplicable('inconclusive', 'a node sends several values itself', result.evidence, { because: 'nodes-fail-too' });
}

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
  judge: ({ node }, ctx) => (node === undefined ? judgeBalancer(ctx) : judgeAt(ctx, toNode(node))),
});
