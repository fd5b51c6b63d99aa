import type { Entry } from '../../cluster-file/cluster.js';
import { headersBeside } from '../../cluster-file/entry-headers.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { hasCode } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { balancerErrorsOf, mayComeFromAccessProxy, redirectOf } from '../facts/balancer-errors.js';
import { exchangesWith } from '../facts/exchanges.js';
import { majorityErrorClass } from '../facts/stated-error.js';
import { withSetting } from '../phrases/balancer-settings.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { failuresOf, suspectsOf } from '../resolve/claim-helpers.js';
import type { Claim } from '../rule.js';

// The cluster may be healthy, with an access proxy that turns away only this run.

/** Returns the wrong responses behind a claim about the balancer, if an access proxy may have written them. */
function proxyErrorsOf(view: RunView, claim: Claim): readonly ExchangeWithResponse[] {
  if (suspectsOf(claim, 'entry').length === 0) return [];
  // These refusals depend on the rate or on the client, so the run itself has access.
  if (claim.finding.id === 'balancer-rate-limits') return [];
  const failures = failuresOf(view, claim).filter((failure) => !hasCode(failure, 'client-rejected'));
  const errors = balancerErrorsOf(view, failures);
  return mayComeFromAccessProxy(view, errors) ? errors : [];
}

const declaredNames = (entry: Entry | undefined): readonly string[] => Object.keys(entry?.headers ?? {});

const declaredVariables = (entry: Entry | undefined): readonly string[] => (entry?.headerSecrets ?? []).map(({ name }) => name);

/** A proxy often leaves other paths open, so only the API shows that it accepts the headers. */
const letsApiRequestsIn = (view: RunView): boolean =>
  exchangesWith(view, 'balancer').some(({ request, http }) => request.path.startsWith('/api/') && http.status < 300);

/** Returns the errors that an access proxy may have given to requests with the declared headers. */
function errorsDespiteHeaders(view: RunView, claim: Claim): readonly ExchangeWithResponse[] {
  const { entry } = view.ctx.cluster;
  const names = declaredNames(entry);
  if (names.length === 0) return [];
  // A spec's own header replaces the declared one, and its response says nothing about the declared value.
  return proxyErrorsOf(view, claim).filter(({ request }) =>
    names.every((name) => name in headersBeside(request.headers ?? {}, entry?.headers)),
  );
}

/** A login shows that the proxy rejects the declared headers. */
function adviceAfterLogin(entry: Entry | undefined): string {
  const variables = joinAllNames(declaredVariables(entry));
  const comparison = `those headers (${declaredNames(entry).join(', ')}) with the ones that applications send, and read the proxy's log.`;
  return variables === ''
    ? `The access proxy turns this run away although it sends \`entry.headers\`. Compare ${comparison}`
    : `Renew ${variables}: the access proxy turns this run away although it sends \`entry.headers\`. If that does not help, compare ${comparison}`;
}

/** The balancer's own rules give the same responses as an access proxy, so an expired credential is only a possibility. */
function possibleRejection(entry: Entry | undefined): string {
  const variables = joinAllNames(declaredVariables(entry));
  const repair =
    variables === '' ? `compare \`entry.headers\` (${declaredNames(entry).join(', ')}) with what applications send` : `renew ${variables}`;
  return `If the access proxy wrote these responses, ${repair}.`;
}

/** Returns a sentence that follows the usual first check, if nothing suggests that declared headers have expired. */
function closingHint(entry: Entry | undefined): string {
  if (declaredNames(entry).length === 0)
    return 'If applications send a header for an access proxy, put it under `entry.headers` in the cluster file.';
  const variables = joinAllNames(declaredVariables(entry));
  const renewal = variables === '' ? '' : `renew ${variables}, and `;
  return `If the access proxy wrote these responses, ${renewal}check that its rules accept the headers of these requests.`;
}

const mayHaveExpired = (view: RunView, claim: Claim): boolean => errorsDespiteHeaders(view, claim).length > 0 && !letsApiRequestsIn(view);

/** Returns the whole first check where the usual one, that for a login, would open the API to everybody. */
export function adviceThatKeepsLogin(view: RunView, claim: Claim): string | undefined {
  const errors = errorsDespiteHeaders(view, claim);
  const { entry } = view.ctx.cluster;
  const redirect = redirectOf(view, errors);
  if (redirect?.isLogin) return adviceAfterLogin(entry);
  if (redirect?.isMoved === false)
    return `${possibleRejection(entry)} Open ${redirect.address}. If it is not a page of that proxy, find the balancer's rule that redirects API requests to it.`;
  const asksForLogin = errors.some(({ http }) => http.status === 401) || majorityErrorClass(errors)?.id === 'credentials';
  if (!asksForLogin) return undefined;
  return withSetting(
    'Login',
    `${possibleRejection(entry)} Find the rule that makes the balancer ask for its own login (such as \`auth_request\` in nginx), and check that it accepts the declared headers.`,
  );
}

/** Adds to the usual first check what to do if an access proxy wrote the errors. */
export function withAccessProxyHint(view: RunView, claim: Claim, firstCheck: string): string {
  if (proxyErrorsOf(view, claim).length === 0 || adviceThatKeepsLogin(view, claim) !== undefined) return firstCheck;
  const { entry } = view.ctx.cluster;
  return mayHaveExpired(view, claim) ? `${possibleRejection(entry)} ${firstCheck}` : `${firstCheck} ${closingHint(entry)}`;
}
