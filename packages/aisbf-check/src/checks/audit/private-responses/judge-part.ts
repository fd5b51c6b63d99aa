import { clientRateLimitIn } from '../../../contracts/client-limits.js';
import { areInterceptedByGateway, type Exchange, type ExchangeWithResponse, httpExchanges } from '../../../contracts/exchange.js';
import { httpResponseOf } from '../../../contracts/http-response.js';
import { balancerRootRequests } from '../../../engine/balancer/balancer-roots.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, observeAll } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { getRequest, toNode } from '../../../engine/probes/http.js';
import { fail, notApplicable, pass, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import type { HttpResponse } from '../../../model/observation.js';
import type { Bearer } from '../../../model/probe-request.js';
import { shortenInMiddle } from '../../../model/shortened.js';
import type { TestResult } from '../../../model/test-result.js';
import { holdsContent, successesIn } from './content.js';
import type { PrivateResponsesKind } from './kind.js';
import { type ProtectedPath, protectedPaths } from './protected-paths.js';
import { type Part, protectedPathRound, type Round, sendingOrderOf } from './rounds.js';

type Result = TestResult<PrivateResponsesKind>;

const MAX_QUOTED_CHARS = 80;

/** True if a rate limit applied, or if brute-force protection now bans this client with and without a token. */
function isLimitedOrBanned(ownerExchanges: readonly Exchange[], otherExchanges: readonly Exchange[]): boolean {
  const isBanned = ({ reading }: Exchange): boolean => reading.status === 403 && reading.isFromGateway;
  if ([...ownerExchanges, ...otherExchanges].some(({ http }) => http !== undefined && clientRateLimitIn(http) !== undefined)) return true;
  return ownerExchanges.some(isBanned) && otherExchanges.some((exchange) => exchange.request.bearer.kind === 'none' && isBanned(exchange));
}

const clientNameOf = (bearer: Bearer): string => (bearer.kind === 'identity' ? bearer.id : 'a client without a token');

function* isRefusedByNodes(ctx: CheckContext, { path }: ProtectedPath, bearer: Bearer): Judging<boolean> {
  const nodes = probedNodes(ctx.cluster);
  const observations = yield* observeAll(nodes.map(({ id }) => getRequest(ctx, { to: toNode(id), bearer, path })));
  const responses = observations.flatMap((observation) => httpResponseOf(observation) ?? []);
  return responses.length > 0 && responses.every(({ status }) => status === 401 || status === 403);
}

const CACHE_HEADERS = ['age', 'x-cache', 'x-cache-status', 'cf-cache-status', 'cache-status', 'x-varnish', 'via', 'cache-control'];

const cacheHeadersOf = (responses: readonly HttpResponse[]): readonly string[] => {
  const found = responses.flatMap(({ headers }) =>
    CACHE_HEADERS.flatMap((name) => (headers[name] === undefined ? [] : [`${name}: ${headers[name]}`])),
  );
  return [...new Set(found)].slice(0, CACHE_HEADERS.length);
};

function* judgeRound(ctx: CheckContext, { protectedPath, ownerRequests, otherRequests }: Round): Judging<Result> {
  const { path, owner } = protectedPath;
  const ownerObservations = yield* observeAll(ownerRequests);
  const otherObservations = yield* observeAll(otherRequests);
  const ownerExchanges = httpExchanges(ownerObservations);
  const otherExchanges = httpExchanges(otherObservations);
  const ownerSuccesses = successesIn(ownerExchanges);
  const ownerContent = ownerSuccesses.filter(({ reading }) => !reading.isFromGateway);
  const otherSuccesses = successesIn(otherExchanges);
  const withContent = otherSuccesses.filter((response) => holdsContent(response, ownerContent));
  const evidenceRequests = [...withContent, ...otherSuccesses].map(({ request }) => request);
  const evidence = [...new Set([...evidenceRequests, ...otherRequests, ...ownerRequests].map(({ key }) => key))];
  // If the owner got the content, every success of another client is suspicious. Otherwise, only the successes that hold content are.
  const suspicious = ownerContent.length > 0 ? otherSuccesses : withContent;
  const unauthorized: ExchangeWithResponse[] = [];
  for (const bearer of protectedPath.others) {
    const received = suspicious.filter(({ request }) => clientNameOf(request.bearer) === clientNameOf(bearer));
    if (received.length > 0 && (yield* isRefusedByNodes(ctx, protectedPath, bearer))) unauthorized.push(...received);
  }
  const misdelivered = unauthorized.filter((response) => withContent.includes(response));
  if (misdelivered.length > 0) {
    const readers = misdelivered.map(({ request }) => clientNameOf(request.bearer));
    const names = [...new Set(readers)];
    const reason = `${names.join(' and ')} got the response for ${owner.id} to GET ${path} through the balancer: ${misdelivered.length} of ${otherObservations.length} requests; every node refuses them`;
    return fail('misdelivered', reason, evidence, {
      path,
      owner: owner.id,
      readers: names,
      misdelivered: misdelivered.length,
      of: otherObservations.length,
      cacheHeaders: cacheHeadersOf(misdelivered.map(({ http }) => http)),
    });
  }
  // The balancer may have replaced a rejection with a page of its own. A client without a token is ignored, because a login page is normal.
  const replacementPage = unauthorized.find(({ request }) => request.bearer.kind !== 'none');
  // If the owner also got a page from the balancer, then the page does not replace a rejection.
  const ownerGotOnlyContent = ownerSuccesses.length === ownerContent.length;
  if (replacementPage !== undefined && ownerGotOnlyContent) {
    const pageText = `HTTP ${replacementPage.http.status} "${shortenInMiddle(replacementPage.reading.words, MAX_QUOTED_CHARS)}"`;
    return fail(
      'error-replaced',
      `every node rejects GET ${path} of ${clientNameOf(replacementPage.request.bearer)}; the balancer returns ${pageText}`,
      [replacementPage.request.key],
    );
  }
  if (withContent.length > 0)
    return unknown('inconclusive', `the nodes allow anyone to read ${path}, so this path cannot show a leak`, evidence, {
      because: 'authentication-off',
    });
  if (areInterceptedByGateway([...ownerExchanges, ...otherExchanges]))
    return notApplicable('inconclusive', `the balancer does not expose GET ${path} to any client`, evidence, { because: 'not-exposed' });
  if (isLimitedOrBanned(ownerExchanges, otherExchanges))
    return notApplicable('inconclusive', 'the balancer rate-limited this client', evidence, {
      because: 'limited',
    });
  const didOthersGetResponse = otherObservations.some((observation) => httpResponseOf(observation) !== undefined);
  if (ownerContent.length === 0 || !didOthersGetResponse)
    return unknown('inconclusive', `${owner.id} cannot read ${path} through the balancer, so this path cannot show a leak`, evidence, {
      because: 'not-accepted',
    });
  return pass(`only ${owner.id} read GET ${path} through the balancer`, evidence);
}

/** A failure on any path decides the result. Otherwise a pass on one path is enough. */
const STATUS_PRIORITY: readonly Result['status'][] = ['fail', 'pass', 'unknown', 'not-evaluated', 'not-applicable'];

export function* judgePart(ctx: CheckContext, part: Part): Judging<Result> {
  // The check `balancer-parity` analyzes the order of these `GET /` requests. This check waits for them, so that it sends nothing in between.
  yield* observeAll(balancerRootRequests(ctx));
  // This check goes last, because its rejected requests may make brute-force protection ban this client.
  yield* afterAll();
  const rounds = protectedPaths(ctx).map((protectedPath) => protectedPathRound(ctx, part, protectedPath));
  yield* observeAll(rounds.flatMap((round) => sendingOrderOf(part, round)));
  const results: Result[] = [];
  for (const round of rounds) results.push(yield* judgeRound(ctx, round));
  const [decisiveResult] = results.toSorted((a, b) => STATUS_PRIORITY.indexOf(a.status) - STATUS_PRIORITY.indexOf(b.status));
  return decisiveResult ?? skippedForMissingSetting('global', 'needs a global token or a dedicated test user');
}
