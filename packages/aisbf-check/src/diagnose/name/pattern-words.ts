import {
  balancerChats,
  count,
  failedWith,
  flag,
  groupedBy,
  nodesOf,
  passed,
  providersOf,
  responsesCase,
  servedNode,
  text,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import type { Json } from '../../model/test-result.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { sourcesIn } from '../../patterns/sources.js';
import { areStaggered } from '../../patterns/spells.js';
import { isStreamWithin } from '../facts/consequences.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import { failsLike, isServerError } from '../facts/look-ups.js';
import { concernsResponses, sickNodes, timedOut } from '../facts/node-states.js';
import { areNodesOwn, endsOf, failsAsWhole, isCutByOutage, isTurnedAway } from '../facts/partial-failures.js';
import { seriesAt, seriesIn, shownBy } from '../facts/shown-patterns.js';
import { failsOtherwiseThere, twinsPass } from '../rules/balancer-claim.js';
import type { Match, Scope } from './scopes.js';
import type { Test } from './traits.js';

/** Words of the pages about components that fail a part of their requests, or are late. */

const balanced = oncePer((view: RunView) => new Set([...balancerChats(view), responsesCase(view) ?? []].flat()));

/** The same look-up failed and later passed, on several nodes: no broken table or row does that. */
const isMysqlIntermittent = oncePer((view: RunView) => {
  const lookUps = groupedBy(seriesAt(view, 'store', 'mysql')?.samples ?? [], ({ exchange }) =>
    exchange?.request.method === 'GET' ? JSON.stringify([exchange.request.path, exchange.request.factors]) : undefined,
  );
  return [...lookUps.values()].filter((same) => same.some((one, at) => !one.failed && same[at - 1]?.failed)).length > 1;
});

export const PATTERN_TRAITS: Readonly<Record<string, Test>> = {
  'turned-away': isTurnedAway,
  'server-error': isServerError,
  unserved: failsLike,
  'timed-out': timedOut,
  'about-responses': concernsResponses,
  'on-sick-node': ({ cell }, view) => sickNodes(view).has(cell.node ?? ''),
  'whole-node': (testCase, view) => failsAsWhole(view, testCase.cell.node ?? '', testCase),
  'cut-by-outage': (testCase, view) => isCutByOutage(view, testCase, servedNode(testCase)),
  /** A chat of the matrix, or the reads, through the balancer. */
  balanced: (testCase, view) => balanced(view).has(testCase),
  'passing-directly': (testCase, view) => twinsPass(view, testCase),
  'otherwise-directly': (testCase, view) => failsOtherwiseThere(view, testCase),
  /** No upstream is named, or it does not matter which one because every request fails. */
  'of-any-upstream': (testCase, view) =>
    (servedNode(testCase) ?? text(testCase, 'servedRaw')) === undefined || ![...balanced(view)].some(passed),
  'failing-look-ups-only': ({ cell }, view) =>
    sourcesIn(seriesIn(view)).some(({ site: [near, far] }) => near.id === cell.node && far?.kind === 'store'),
  'mysql-intermittent': (_, view) => isMysqlIntermittent(view),
  'nodes-account-declared': (_, { ctx }) => ctx.cluster.mysql?.nodesAccount !== undefined,
};

const failuresIf =
  (holds: (match: Match) => boolean): Scope =>
  (match, fits) =>
    holds(match) ? match.failures.filter(fits) : [];

const outagesIn = oncePer((view: RunView) => view.cells.filter((testCase) => text(testCase, 'pattern') === 'outages'));
const goDownInTurn = (view: RunView): boolean => areStaggered(outagesIn(view).flatMap((testCase) => endsOf(view, testCase)[0] ?? []));

export const PATTERN_SCOPES: Readonly<Record<string, Scope>> = {
  'nodes-own': failuresIf(({ view, failures }) => nodesOf(view).length > 1 && areNodesOwn(view, failures)),
  /** Those that fit, if they are of more than one provider. */
  'several-providers'({ failures }, fits) {
    const cases = failures.filter(fits);
    return unique(cases.map(providersOf).flatMap((all) => (all.length === 1 ? all : []))).length > 1 ? cases : [];
  },
  /** Every node that can be judged has them as a whole; one that is left of several is not every node. */
  'all-alike'({ view, failures }, fits) {
    const [cases, nodes] = [failures.filter(fits), nodesOf(view).filter((node) => !sickNodes(view).has(node))];
    const having = new Set(cases.map(({ cell }) => cell.node));
    return nodes.length >= Math.min(2, nodesOf(view).length) && nodes.every((node) => having.has(node)) ? cases : [];
  },
  'one-identity': failuresIf(
    ({ view, failures }) =>
      failures.length > 1 && unique(failures.map(({ cell }) => cell.identity)).length === 1 && view.ctx.cluster.identities.length > 1,
  ),
  'common-outage': failuresIf(({ view }) => outagesIn(view).length >= Math.max(2, nodesOf(view).length) && !goDownInTurn(view)),
  /** Each went down once, one after the other, and all but the last one are back. */
  'rolling-update': failuresIf(
    ({ view, failures }) =>
      failures.every((testCase) => count(testCase, 'outages') === 1) &&
      failures.filter((testCase) => !flag(testCase, 'isBack')).length <= 1 &&
      goDownInTurn(view),
  ),
  'same-requests'({ failures, there }, fits) {
    const keys = new Set(failures.flatMap(({ verdict }) => verdict.evidence));
    return there.filter((testCase) => fits(testCase) && testCase.verdict.evidence.some((key) => keys.has(key)));
  },
  'held-streams': ({ failures, there }, fits) =>
    there.filter(
      (testCase) => fits(testCase) && failures.some((one) => one.cell.route === undefined && isStreamWithin(testCase, count(one, 'ms'))),
    ),
  'delayed-link': ({ view, nodes }) =>
    view.cells.filter((testCase) => failedWith(testCase, 'delayed') && nodes.includes(text(testCase, 'servedNode') ?? '')),
  /** Test cases through the balancer that these nodes served. */
  served: ({ view, nodes }, fits) =>
    view.cells.filter((testCase) => testCase.cell.entry === 'balancer' && nodes.includes(servedNode(testCase) ?? '') && fits(testCase)),
};

function patternAt(...place: Parameters<typeof seriesAt>): string | undefined {
  const series = seriesAt(...place);
  return series && shownBy(series)?.pattern;
}

/** A node may stop responding at its declared address while the balancer still reaches it. */
const stoppedDirectly = oncePer((view: RunView): ReadonlySet<string | undefined> => {
  const direct = (node: string) =>
    seriesAt(view, 'node', node)?.samples.filter(({ exchange }) => exchange?.request.to.kind === 'node') ?? [];
  return new Set(nodesOf(view).filter((node) => failurePatternOf(direct(node))?.pattern === 'stopped'));
});

export const PATTERN_FIELDS: Readonly<Record<string, (testCase: JudgedCase, view: RunView) => Json | undefined>> = {
  nodePattern: ({ cell }, view) => (stoppedDirectly(view).has(cell.node) ? 'stopped' : patternAt(view, 'node', cell.node)),
  redisPattern: (_, view) => patternAt(view, 'store', 'redis'),
  /** Of the errors through the balancer, the share that nodes made. */
  nodesShare(_, view) {
    const errors = exchangesWith(view, 'balancer').filter(({ http }) => http.status >= 400);
    return errors.filter(({ reading }) => !reading.isFromGateway).length / Math.max(1, errors.length);
  },
  /** Where the balancer redirects every request: to the same path elsewhere, or to one page. */
  redirect(_, view) {
    const exchanges = exchangesWith(view, 'balancer');
    const { request, http } = exchanges.findLast((one) => one.request.path !== '/') ?? exchanges[0] ?? {};
    const [location, base] = [http?.headers['location'], view.ctx.cluster.entry?.url];
    if (location === undefined || !exchanges.every(({ http: { status } }) => status >= 300 && status < 400)) return undefined;
    const { origin, pathname } = URL.canParse(location, base) ? new URL(location, base) : { origin: location, pathname: '/' };
    const isMoved = pathname === '/' || pathname.includes(request?.path.split('?')[0] ?? '');
    return { isMoved, address: isMoved ? origin : origin + pathname };
  },
};
