import { clientRateLimitIn } from '../../contracts/client-limits.js';
import { areInterceptedByGateway, type Exchange, httpExchanges, type Responded } from '../../contracts/exchange.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import type { HttpResponse } from '../../model/observation.js';
import type { Bearer } from '../../model/probe-request.js';
import { shortened } from '../../model/shortened.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging, observeAll } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, notApplicable, pass, undeclared, unknown } from '../core/results.js';
import { getRequest, toNode } from '../probes/http.js';
import { balancerRoots } from '../scenarios/balancer-roots.js';
import { holdsContent, successesIn } from './content.js';
import type { PrivateResponsesKind } from './kind.js';
import { type ProtectedPath, protectedPaths } from './protected-paths.js';
import { type Part, protectedPathRound, type Round, sendingOrderOf } from './rounds.js';

type Result = TestResult<PrivateResponsesKind>;

/** True if a rate limit applied, or if brute-force protection now bans this client with and without a token. */
function isLimitedOrBanned(owners: readonly Exchange[], others: readonly Exchange[]): boolean {
  const isBanned = ({ reading }: Exchange): boolean => reading.status === 403 && reading.isFromGateway;
  if ([...owners, ...others].some(({ http }) => http !== undefined && clientRateLimitIn(http) !== undefined)) return true;
  return owners.some(isBanned) && others.some((one) => one.request.bearer.kind === 'none' && isBanned(one));
}

const nameOf = (bearer: Bearer): string => (bearer.kind === 'identity' ? bearer.id : 'a client without a token');

/** True if every responding node rejects this client on the path. It is called only if the balancer returned a success. */
function* isRefusedByNodes(ctx: CheckContext, { path }: ProtectedPath, bearer: Bearer): Judging<boolean> {
  const nodes = probedNodes(ctx.cluster);
  const observations = yield* observeAll(nodes.map(({ id }) => getRequest(ctx, { to: toNode(id), bearer, path })));
  const responses = observations.flatMap((one) => httpResponseOf(one) ?? []);
  return responses.length > 0 && responses.every(({ status }) => status === 401 || status === 403);
}

const CACHE_HEADERS = ['age', 'x-cache', 'x-cache-status', 'cf-cache-status', 'cache-status', 'x-varnish', 'via', 'cache-control'];

const cacheHeadersOf = (responses: readonly HttpResponse[]): readonly string[] => {
  const found = responses.flatMap(({ headers }) =>
    CACHE_HEADERS.flatMap((name) => (headers[name] === undefined ? [] : [`${name}: ${headers[name]}`])),
  );
  return [...new Set(found)].slice(0, CACHE_HEADERS.length);
};

/** Evaluates one protected path by comparing what its owner and the other clients got through the balancer. */
function* judgeRound(ctx: CheckContext, { subject, own, foreign }: Round): Judging<Result> {
  const { path, owner } = subject;
  const [owners, others] = [yield* observeAll(own), yield* observeAll(foreign)];
  const ownerContent = successesIn(httpExchanges(owners)).filter(({ reading }) => !reading.isFromGateway);
  const successes = successesIn(httpExchanges(others));
  const withContent = successes.filter((one) => holdsContent(one, ownerContent));
  const evidenceRequests = [...withContent, ...successes].map(({ request }) => request);
  const evidence = [...new Set([...evidenceRequests, ...foreign, ...own].map(({ key }) => key))];
  const unauthorized: Responded[] = [];
  for (const bearer of subject.others) {
    const received = (ownerContent.length > 0 ? successes : withContent).filter(({ request }) => nameOf(request.bearer) === nameOf(bearer));
    if (received.length > 0 && (yield* isRefusedByNodes(ctx, subject, bearer))) unauthorized.push(...received);
  }
  const misdelivered = unauthorized.filter((one) => withContent.includes(one));
  if (misdelivered.length > 0) {
    const readers = misdelivered.map(({ request }) => nameOf(request.bearer));
    const names = [...new Set(readers)];
    const reason = `${names.join(' and ')} got the response for ${owner.id} to GET ${path} through the balancer: ${misdelivered.length} of ${others.length} requests; every node refuses them`;
    return fail('misdelivered', reason, evidence, {
      path,
      owner: owner.id,
      readers: names,
      misdelivered: misdelivered.length,
      of: others.length,
      cacheHeaders: cacheHeadersOf(misdelivered.map(({ http }) => http)),
    });
  }
  // A login page for a client without a token is normal. So is a page that the owner gets too, because it does not replace an error.
  const replaced = unauthorized.filter(({ request }) => request.bearer.kind !== 'none');
  const [page] = successesIn(httpExchanges(owners)).length === ownerContent.length ? replaced : [];
  if (page !== undefined) {
    const pageText = `HTTP ${page.http.status} "${shortened(page.reading.words, 80)}"`;
    return fail('error-replaced', `every node rejects GET ${path} of ${nameOf(page.request.bearer)}; the balancer returns ${pageText}`, [
      page.request.key,
    ]);
  }
  if (withContent.length > 0)
    return unknown('inconclusive', `nodes let everybody read ${path}, so it proves nothing`, evidence, { because: 'authentication-off' });
  if (areInterceptedByGateway(httpExchanges([...owners, ...others])))
    return notApplicable('inconclusive', `the balancer does not expose GET ${path} to any client`, evidence, { because: 'not-exposed' });
  if (isLimitedOrBanned(httpExchanges(owners), httpExchanges(others)))
    return notApplicable('inconclusive', 'the balancer rate-limited this client', evidence, {
      because: 'limited',
    });
  const isAnswered = others.some((one) => httpResponseOf(one) !== undefined);
  if (ownerContent.length === 0 || !isAnswered)
    return unknown('inconclusive', `${owner.id} cannot read ${path} through the balancer, so it proves nothing`, evidence, {
      because: 'not-accepted',
    });
  return pass(`only ${owner.id} read GET ${path} through the balancer`, evidence);
}

/** A failure on any path decides the result. Otherwise a pass on one path is enough. */
const STATUS_PRIORITY: readonly Result['status'][] = ['fail', 'pass', 'unknown', 'not-evaluated', 'not-applicable'];

/** Tests whether the balancer gives a client responses that belong to another client, from a cache or under concurrency. */
export function* judgePart(ctx: CheckContext, part: Part): Judging<Result> {
  // `balancer-parity` evaluates the order of these requests, so nothing is sent in between.
  yield* observeAll(balancerRoots(ctx));
  // This check goes last, because its rejected requests may make brute-force protection ban this client.
  yield* afterAll();
  const rounds = protectedPaths(ctx).map((subject) => protectedPathRound(ctx, part, subject));
  yield* observeAll(rounds.flatMap((round) => sendingOrderOf(part, round)));
  const results: Result[] = [];
  for (const round of rounds) results.push(yield* judgeRound(ctx, round));
  const [first] = results.toSorted((a, b) => STATUS_PRIORITY.indexOf(a.status) - STATUS_PRIORITY.indexOf(b.status));
  return first ?? undeclared('global', 'needs a global token or a dedicated test user');
}
