import { isPlainObject, minBy, uniqBy } from 'es-toolkit';
import type { Author } from '../../contracts/author.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { casesWithIds, isFailedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import type { Claim } from '../rule.js';

const MAX_CANDIDATES = 10;

const AUTHORS: Readonly<Partial<Record<Author, string>>> = {
  balancer: 'the balancer or a proxy',
  proxy: 'a proxy',
  provider: 'a provider',
  store: 'MySQL or Redis',
};

export const requestLine = ({ method, path }: HttpRequest): string => `${method} ${path.replace(/\?.*/, '')}`;

/** Query and prompt are left out, because they only make a probe unique for caches. */
function requestKey(request: HttpRequest): string {
  const { bearer, body, bodyBytes, step } = request;
  return JSON.stringify([requestLine(request), bearer, bodyBytes, step === undefined, isPlainObject(body) && { ...body, messages: null }]);
}

function describeResponse({ http, reading }: ExchangeWithResponse): string {
  const [type = ''] = (http.headers['content-type'] ?? '').split(';');
  return `HTTP ${http.status}${type === '' ? '' : ` (${type})`} from ${AUTHORS[reading.author] ?? 'the node'}`;
}

/** Returns the response of a node to the same request, if it differs. */
function directResponseTo(view: RunView, { request, http }: ExchangeWithResponse): ExchangeWithResponse | undefined {
  const key = requestKey(request);
  const servingNode = http.servedBy?.node;
  const direct = (servingNode === undefined ? probedNodesOf(view) : [servingNode])
    .flatMap((node) => exchangesWith(view, node))
    .find((other) => other.request.method === request.method && !other.reading.isFromGateway && requestKey(other.request) === key);
  if (direct === undefined || direct.http.status >= 500) return undefined;
  return direct.http.status === http.status && direct.http.headers['content-type'] === http.headers['content-type'] ? undefined : direct;
}

/** Returns the response to one request of the claim that failed through the balancer, and that of a node to the same request. */
export function differingResponses(view: RunView, claim: Claim): Readonly<Record<'failed' | 'direct', ExchangeWithResponse>> | undefined {
  const failures = casesWithIds(view, claim.restsOn ?? claim.explains).filter(isFailedCase);
  const keys = new Set(failures.flatMap(({ verdict }) => verdict.evidence));
  const errors = exchangesWith(view, 'balancer').filter(
    ({ request, http, reading }) => keys.has(request.key) && (http.status >= 300 || reading.isFromGateway),
  );
  const pairs = uniqBy(errors, ({ request }) => requestKey(request))
    .slice(0, MAX_CANDIDATES)
    .flatMap((failed) => {
      const direct = directResponseTo(view, failed);
      return direct === undefined ? [] : [{ failed, direct }];
    });
  // Some probes are invalid on purpose, and make a poor example.
  return minBy(pairs, ({ direct }) => direct.http.status);
}

/** For a claim against the balancer, says what one failed request got there and on a node, and who wrote each response. */
export function bothResponsesFacts(view: RunView, claim: Claim): readonly string[] {
  const pair = claim.finding.culprits.some(({ factor }) => factor === 'entry') ? differingResponses(view, claim) : undefined;
  if (pair === undefined) return [];
  const { failed, direct } = pair;
  return [
    `${requestLine(failed.request)} through the balancer got ${describeResponse(failed)}; on ${destinationName(direct.request.to)} it got ${describeResponse(direct)}`,
  ];
}
