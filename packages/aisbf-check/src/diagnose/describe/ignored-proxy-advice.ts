import { failedWith } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { isDirect } from '../facts/case-kinds.js';
import { sentExchanges } from '../facts/exchanges.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { failuresOf } from '../resolve/claim-helpers.js';
import type { Claim } from '../rule.js';

/** An error of TLS shows that the node's address can be reached. */
const reachesNoNode = (view: RunView): boolean =>
  sentExchanges(view).every(({ request, lost }) => request.to.kind !== 'node' || (lost !== undefined && lost !== 'tls'));

/** Returns a sentence that precedes the usual first check, if the nodes may be reachable only through the proxy of the environment. */
export function ignoredProxyAdvice(view: RunView, claim: Claim): string | undefined {
  const variables = view.record.started.ignoredProxyVariables;
  if (variables === undefined || !reachesNoNode(view)) return undefined;
  if (!failuresOf(view, claim).some((failure) => isDirect(failure) && failedWith(failure, 'no-answer'))) return undefined;
  return `This run ignored ${joinAllNames(variables)}: if this machine needs that proxy, put \`proxy: env\` into the cluster file, or pass \`--proxy env\`.`;
}
