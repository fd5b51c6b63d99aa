import { partition, sumBy, union } from 'es-toolkit';
import { clientRateLimitIn, MIN_BURST } from '../../contracts/client-limits.js';
import type { Responded } from '../../contracts/exchange.js';
import { httpExchanges } from '../../contracts/exchange.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import { didNotPass, directCasesOn, isOfCheck, nodesOf, plural, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { pathRoot } from '../../model/path-root.js';
import { inTheirWords } from '../describe/in-their-words.js';
import { withoutPeers } from '../facts/consequences.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import { isClientRateLimited } from '../facts/partial-failures.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

const BALANCER = 'balancer';
/** Fewer rejections of one node alone may come from a limit that the others were just below. */
const MIN_REJECTIONS = 5;

const timesSlowed = (view: RunView, { request }: Responded): number => view.seen.get(request.key)?.admission?.limited?.times ?? 0;
const isLimit = ({ http, request }: Responded): boolean =>
  clientRateLimitIn(http)?.isCertain === true && request.bearer.kind !== 'rate-limit';
const metLimit = (view: RunView) => (one: Responded) => isLimit(one) || timesSlowed(view, one) > 0;

/** Returns the rate-limit rejections at a target, if the limit first allowed a burst that is large enough for an application. */
function limitedAt(view: RunView, target: string): readonly Responded[] {
  const all = exchangesWith(view, target);
  return all.findIndex(metLimit(view)) < MIN_BURST ? [] : all.filter(isLimit);
}

const nameOf = ({ request: { method, path } }: Responded): string => `${method} ${pathRoot(path)}`;

/** Returns the 403 responses of a ban: from some moment on, a gateway rejects even the requests that it let through before. */
function bannedAt(view: RunView, target: string): readonly Responded[] {
  const [refused, served] = partition(exchangesWith(view, target), ({ http, reading }) => http.status === 403 && reading.isFromGateway);
  const lastMs = served.at(-1)?.fromMs ?? 0;
  const names = new Set(served.map(nameOf));
  const servedBefore = refused.filter((one) => names.has(nameOf(one)));
  const isBan = served.length >= MIN_BURST && servedBefore.length > 1 && servedBefore.every(({ toMs }) => toMs >= lastMs);
  return isBan ? refused.filter(({ toMs }) => toMs >= lastMs) : [];
}

/** The balancer passes the nodes' refusals on, and an earlier run may have used up the quota there before this one began. */
function passedOnByBalancer(view: RunView): readonly Responded[] {
  const allServedAtFirst = nodesOf(view).every((node) => limitedAt(view, node).length > 0);
  return allServedAtFirst
    ? exchangesWith(view, BALANCER).filter((exchange) => isLimit(exchange) && clientRateLimitIn(exchange.http)?.by === 'node')
    : [];
}

function refusalClaims(view: RunView, isOnEveryNode: boolean): readonly Claim[] {
  const targets = [BALANCER, ...nodesOf(view)];
  const limited = isOnEveryNode
    ? union(
        targets.flatMap((place) => limitedAt(view, place)),
        passedOnByBalancer(view),
      )
    : limitedAt(view, BALANCER).filter(({ reading, http }) => reading.isFromGateway && http.servedBy === undefined);
  const refused = [...limited, ...targets.flatMap((place) => bannedAt(view, place))];
  if (refused.length === 0) return [];
  // Pages of the dashboard do not show their author, so the same body decides.
  const bodies = new Set(refused.map(({ http }) => `${http.status} ${http.body}`));
  const pages = httpExchanges(view.seen.all()).filter(
    ({ reading, http }) => reading.author === 'unknown' && bodies.has(`${http?.status} ${http?.body}`),
  );
  const keys = new Set([...refused, ...pages].map(({ request }) => request.key));
  const isOtherTrouble = (key: string): boolean => {
    const observation = view.seen.get(key);
    return !keys.has(key) && (observation?.outcome.kind === 'unanswered' || (httpResponseOf(observation)?.status ?? 0) >= 500);
  };
  const explains = view.cells.filter(
    (testCase) =>
      didNotPass(testCase) && testCase.verdict.evidence.some((key) => keys.has(key)) && !testCase.verdict.evidence.some(isOtherTrouble),
  );
  const hitsRoutes = explains.some((testCase) => isOfCheck(testCase, 'route-matrix'));
  // A limit that keeps declared routes from being tested has findings of its own.
  if (hitsRoutes && limited.length > 0) return [];
  return [
    makeClaim('client-refused', {
      finding: { id: 'client-refused', variant: hitsRoutes ? 'routes' : undefined },
      suspects: [{ factor: 'setting', level: 'client' }],
      facts: [
        `responses: ${inTheirWords(refused)}`,
        `${unique(refused.map(({ request }) => destinationName(request.to))).join(', ')}: this client was served at first, and refused after many requests`,
      ],
      explains: [...explains, ...withoutPeers(view)],
    }),
  ];
}

/** Warns if exactly one node made the run slow down, and then served every request. */
function slowingNode(view: RunView, [node, another]: readonly string[]): readonly Claim[] {
  if (node === undefined || another !== undefined || nodesOf(view).length < 2) return [];
  const times = sumBy(exchangesWith(view, node), (one) => timesSlowed(view, one));
  if (times < MIN_REJECTIONS || directCasesOn(view, node).some(isClientRateLimited)) return [];
  const facts = [`${node} rejected ${plural(times, 'request')} as too many, and served them at a slower pace; other nodes rejected none`];
  const finding = { id: 'node-rate-limits', variant: 'slows' } as const;
  const claim = makeClaim('client-refused', { finding, suspects: [nodeSuspect(node)], facts, explains: [] });
  return [{ ...claim, finding: { ...claim.finding, pattern: 'by-rate' }, standsAlone: true }];
}

/** Proposes findings for rate limits and bans that this run triggered with its own requests. */
export const clientRefused: Rule = {
  id: 'client-refused',
  propose(view) {
    const limiting = nodesOf(view).filter((node) => exchangesWith(view, node).some(metLimit(view)));
    return [...refusalClaims(view, limiting.length === nodesOf(view).length), ...slowingNode(view, limiting)];
  },
};
