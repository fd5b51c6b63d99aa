import type { Entry } from '../../cluster-file/cluster.js';
import { headersBeside } from '../../cluster-file/entry-headers.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { hasCode } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { balancerErrorsOf, mayComeFromAccessProxy, redirectOf } from '../facts/balancer-errors.js';
import { exchangesWith } from '../facts/exchanges.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { failuresOf, suspectsOf } from '../resolve/claim-helpers.js';
import type { Claim } from '../rule.js';

// The cluster may be healthy, with an access proxy that turns away only this run.

/** Returns the wrong responses behind a claim about the balancer, if an access proxy may have written them. */
function proxyErrorsOf(view: RunView, claim: Claim): readonly ExchangeWithResponse[] {
  if (claim.wording === undefined || suspectsOf(claim, 'entry').length === 0) return [];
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

function rejectsDeclaredHeaders(view: RunView, claim: Claim): boolean {
  const { entry } = view.ctx.cluster;
  const names = declaredNames(entry);
  // A spec's own header replaces the declared one, and its response says nothing about the declared value.
  const errors = proxyErrorsOf(view, claim).filter(({ request }) =>
    names.every((name) => name in headersBeside(request.headers ?? {}, entry?.headers)),
  );
  if (names.length === 0 || errors.length === 0) return false;
  return redirectOf(view, errors)?.isMoved === false || !letsApiRequestsIn(view);
}

/** Returns the whole first check if a proxy rejects the declared headers. The usual advice would open the API to everybody. */
export function rejectedHeadersAdvice(view: RunView, claim: Claim): string | undefined {
  if (!rejectsDeclaredHeaders(view, claim)) return undefined;
  const { entry } = view.ctx.cluster;
  const variables = joinAllNames(declaredVariables(entry));
  const comparison = `those headers (${declaredNames(entry).join(', ')}) with the ones that applications send, and read the proxy's log.`;
  return variables === ''
    ? `The access proxy turns this run away although it sends \`entry.headers\`. Compare ${comparison}`
    : `Renew ${variables}: the access proxy turns this run away although it sends \`entry.headers\`. If that does not help, compare ${comparison}`;
}

/** Returns a sentence that follows the usual first check. */
export function accessProxyHint(view: RunView, claim: Claim): string | undefined {
  if (proxyErrorsOf(view, claim).length === 0 || rejectsDeclaredHeaders(view, claim)) return undefined;
  const { entry } = view.ctx.cluster;
  if (declaredNames(entry).length === 0)
    return 'If applications send a header for an access proxy, put it under `entry.headers` in the cluster file.';
  const variables = joinAllNames(declaredVariables(entry));
  const renewal = variables === '' ? '' : `renew ${variables}, and `;
  return `If the access proxy wrote these responses, ${renewal}check that its rules accept the headers of these requests.`;
}
