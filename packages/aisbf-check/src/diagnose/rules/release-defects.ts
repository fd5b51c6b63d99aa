import { uniq } from 'es-toolkit';
import { quirkThatBreaks } from '../../contracts/provider-endpoints.js';
import { failsEveryChat } from '../../contracts/provider-types.js';
import {
  casesOfCheck,
  dataString,
  failedWith,
  isFailedCase,
  isPassedCase,
  probedNodesOf,
  providersOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { routesReachingProviders } from '../claims/declared-routes.js';
import { makeClaim } from '../claims/make-claim.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { decisiveExchange, exchangesWith } from '../facts/exchanges.js';
import { providerTypes } from '../facts/node-listings.js';
import { directCallsToProvider } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { routesSurviveWithout } from '../facts/rotations.js';
import { quoteResponses } from '../phrases/quote-responses.js';
import { joinNamesShort, listFact } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';

const RULE = 'release-defects';

/** The Python error in the code that streams from Ollama (docs/internals/aisbf 12.B 10). */
const OLLAMA_STREAM_ERROR = "name 'logging' is not defined";

function claimsForProviderTypes(view: RunView, types: ReadonlyMap<string, string>): readonly Claim[] {
  const { contract } = view.ctx;
  const showsDefect = (provider: string): boolean => {
    const codes = directCallsToProvider(view, provider).map(({ reading }) => reading.meaning.code);
    return codes.includes('internal-error') && !codes.includes('completed');
  };
  const broken = [...types].filter(([provider, type]) => failsEveryChat(contract, type) && showsDefect(provider));
  if (broken.length === 0) return [];
  const providers = broken.map(([provider]) => provider);
  const brokenTypes = uniq(broken.map(([, type]) => type)).toSorted();
  const errors = providers
    .flatMap((provider) => directCallsToProvider(view, provider))
    .filter(({ reading }) => reading.meaning.code === 'internal-error');
  const hasNotPassed = (route: string): boolean =>
    casesOfCheck(view, 'route-matrix').some((chat) => chat.test.route === route && !isPassedCase(chat));
  const routes = routesReachingProviders(view, providers).filter(hasNotPassed);
  return [
    makeClaim(RULE, {
      finding: { id: 'release-defect', values: { release: contract.release, types: joinNamesShort(brokenTypes) } },
      isHarmless: providers.every((provider) => routesSurviveWithout(view, provider, new Set(providers))),
      suspects: providers.map((provider) => ({ factor: 'provider', level: provider })),
      facts: [
        `${broken.map(([provider, type]) => `${provider} has the type ${type}`).join(', ')}; this release fails such chats before it calls the provider`,
        `responses: ${quoteResponses(errors)}`,
        ...listFact('declared routes that failed or were skipped as a result', routes),
      ],
      explains: providers.flatMap((provider) => casesExplainedByProvider(view, provider)),
    }),
  ];
}

function claimsForUserRoutes(view: RunView): readonly Claim[] {
  const { quirks, release } = view.ctx.contract;
  const isBrokenKind = (judged: JudgedCase): boolean =>
    (dataString(judged, 'kind') === 'user-rotation' && quirks.has('user-rotation-fails')) ||
    (dataString(judged, 'kind') === 'user-autoselect' && quirks.has('user-autoselect-fails'));
  const cases = casesOfCheck(view, 'route-matrix').filter(isBrokenKind);
  const errors = cases.filter((judged) => failedWith(judged, 'internal-error'));
  if (errors.length === 0 || cases.some(isPassedCase)) return [];
  const routes = uniq(errors.flatMap(({ test }) => test.route ?? []));
  return [
    makeClaim(RULE, {
      finding: { id: 'release-defect', variant: 'user-routes', values: { release } },
      suspects: routes.map((route) => ({ factor: 'route', level: route })),
      facts: [`responses: ${quoteResponses(errors.flatMap((judged) => decisiveExchange(view, judged) ?? []))}`],
      explains: [...errors, ...view.cases.filter((judged) => routes.includes(judged.test.route ?? '') && isBlockedByOtherFailure(judged))],
    }),
  ];
}

function claimsForOllamaStreams(view: RunView, types: ReadonlyMap<string, string>): readonly Claim[] {
  const { quirks, release } = view.ctx.contract;
  if (!quirks.has('ollama-streams-harm')) return [];
  const failures = casesOfCheck(view, 'route-matrix').filter((judged) => {
    const exchange = isFailedCase(judged) ? decisiveExchange(view, judged) : undefined;
    return exchange?.request.chat?.stream === true && exchange.http.body.includes(OLLAMA_STREAM_ERROR);
  });
  const providers = uniq(failures.flatMap(providersOf)).filter((provider) => types.get(provider) === 'ollama');
  if (providers.length === 0) return [];
  return [
    makeClaim(RULE, {
      finding: { id: 'release-defect', variant: 'ollama-streams', values: { release } },
      suspects: providers.map((provider) => ({ factor: 'provider', level: provider })),
      facts: [
        `${plural(failures.length, 'stream')} failed with "${OLLAMA_STREAM_ERROR}", which puts the provider into cooldown on all nodes`,
      ],
      explains: providers.flatMap((provider) => casesExplainedByProvider(view, provider)),
    }),
  ];
}

function claimsForEndpoints(view: RunView): readonly Claim[] {
  const { quirks, release } = view.ctx.contract;
  const failures = view.cases.filter(isFailedCase).flatMap((judged) => {
    const exchange = decisiveExchange(view, judged);
    if (exchange?.request.method !== 'POST' || exchange.http.status !== 500 || exchange.reading.isFromGateway) return [];
    const quirk = quirkThatBreaks(exchange.request.path);
    return quirk !== undefined && quirks.has(quirk) ? [{ judged, exchange }] : [];
  });
  // If some node responds to the same path with status 200, the release is not the cause.
  const isServed = (path: string): boolean =>
    probedNodesOf(view).some((node) => exchangesWith(view, node).some(({ request, http }) => request.path === path && http.status === 200));
  const confirmed = failures.filter(({ exchange }) => !isServed(exchange.request.path));
  if (confirmed.length === 0) return [];
  const paths = uniq(confirmed.map(({ exchange }) => exchange.request.path));
  return [
    makeClaim(RULE, {
      finding: { id: 'release-defect', variant: 'endpoints', values: { release } },
      suspects: [],
      facts: [`responses to POST ${paths.join(', ')}: ${quoteResponses(confirmed.map(({ exchange }) => exchange))}`],
      explains: confirmed.map(({ judged }) => judged),
    }),
  ];
}

export const releaseDefects: Rule = {
  id: RULE,
  isExclusive: true,
  propose(view) {
    if (casesOfCheck(view, 'route-matrix').every(isPassedCase)) return claimsForEndpoints(view);
    const types = providerTypes(view);
    return [
      ...claimsForProviderTypes(view, types),
      ...claimsForUserRoutes(view),
      ...claimsForOllamaStreams(view, types),
      ...claimsForEndpoints(view),
    ];
  },
};
