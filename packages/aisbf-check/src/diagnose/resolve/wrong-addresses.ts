import { uniq } from 'es-toolkit';
import { endpointPathOf } from '../../cluster-file/likely-mistakes.js';
import { casesWithIds, didNotPass } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { isDirect } from '../facts/case-kinds.js';
import { sentExchanges } from '../facts/exchanges.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';
import { absorbing, failuresOf, type ReviseClaims, replacing } from './claim-helpers.js';

/** The address of a node, or without `node` that of the balancer. */
interface WrongAddress {
  readonly node?: string;
  /** The path that belongs to a client's settings, such as `/api/v1`. */
  readonly path: string;
}

/** Below one of its own paths, a node demands a token, knows no such path, or redirects. */
const MISSED_INDEX = [302, 303, 307, 401, 403, 404, 405];

/** A real prefix leads to the index of a node. A gateway's own error does not show whether the prefix is real. */
function missesIndex(view: RunView, node: string | undefined): boolean {
  const ofIndex = sentExchanges(view).filter(
    ({ request: { to, path }, http }) =>
      path === '/' && http !== undefined && (to.kind === 'node' ? to.id === node : to.kind === 'balancer' && node === undefined),
  );
  return (
    ofIndex.length > 0 && ofIndex.every(({ reading: { status = 0, isFromGateway } }) => MISSED_INDEX.includes(status) && !isFromGateway)
  );
}

function wrongAddresses(view: RunView): readonly WrongAddress[] {
  const { entry, nodes } = view.ctx.cluster;
  const targets: readonly { node?: string; url: string }[] = [
    ...(entry ? [entry] : []),
    ...nodes.map(({ id, url }) => ({ node: id, url })),
  ];
  return targets.flatMap(({ node, url }) => {
    const path = endpointPathOf(url);
    return path !== undefined && missesIndex(view, node) ? { ...(node !== undefined && { node }), path } : [];
  });
}

/**
 * Reports the cluster file instead of a component, if requests failed because an address has a client's path.
 * @example `entry.url` ends in `/api/v1`, so probes get 401 for `/api/v1/`. The claim against the balancer becomes one about that address.
 */
export const blameFileForWrongAddresses: ReviseClaims = (view, claims) => {
  const addresses = wrongAddresses(view);
  const usesWrongAddress = (judged: JudgedCase): boolean =>
    addresses.some(({ node }) => (node === undefined ? judged.test.entry === 'balancer' : isDirect(judged) && judged.test.node === node));
  const isEffect = (claim: Claim): boolean => {
    const failures = failuresOf(view, claim);
    const cases = failures.length > 0 ? failures : casesWithIds(view, claim.explains).filter(didNotPass);
    return cases.length > 0 && cases.every(usesWrongAddress);
  };
  const effects = addresses.length === 0 ? [] : claims.filter(isEffect);
  if (effects.length === 0) return claims;
  const paths = joinNamesShort(uniq(addresses.map(({ path }) => path)));
  const targets = joinNamesShort(addresses.map(({ node }) => node ?? 'the balancer'));
  const cause = makeClaim('wrong-addresses', {
    finding: { id: 'requests-fail', variant: 'address-in-file', values: { paths, targets } },
    suspects: [],
    facts: [`the address of ${targets} ends in ${paths}, and does not return the index of AISBF`],
    explains: view.cases.filter(didNotPass).filter(usesWrongAddress),
  });
  return replacing(claims, effects, absorbing(cause, effects));
};
