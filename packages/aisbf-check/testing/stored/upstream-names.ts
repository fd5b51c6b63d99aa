import { omit, once } from 'es-toolkit';
import { balancerRoots } from '../../src/checks/scenarios/balancer-roots.js';
import type { HttpRequest } from '../../src/model/probe-request.js';
import { type Edit, http, httpOf, patched } from './edits.js';
import { healthy } from './records.js';
import { contextOf } from './rerun.js';
import { rewritten } from './store-responses.js';

/** Edits of the healthy lab that say which upstream served the root, so that no test depends on what its balancer chose. */

const turns = once(() => balancerRoots(contextOf()).map(({ key }) => key));

/** For the requests of other clients, which a healthy run never sends. */
const rootOfNode = once(() => {
  const root = healthy().observations.find((one) => http({ node: 'aisbf-1', path: '/' })(one.question, one));
  return root && httpOf(root);
});

/** Each root through the balancer names the upstream that is picked for it. A name that is no node's is unknown to the cluster file. */
export const servedBy =
  (pick: (request: HttpRequest) => string): Edit =>
  (one) => {
    const { question } = one;
    const response = httpOf(one) ?? rootOfNode();
    if (response === undefined || question.kind !== 'http' || !http({ balancer: true, path: '/' })(question, one)) return undefined;
    const raw = pick(question);
    return { outcome: { kind: 'answered', answer: { ...response, servedBy: raw.startsWith('aisbf-') ? { raw, node: raw } : { raw } } } };
  };

/** The roots through the balancer name these upstreams, one after the other. */
export const inTurn = (...upstreams: readonly string[]): Edit =>
  servedBy(({ key, fromAddress }) => upstreams[(fromAddress ?? Math.max(0, turns().indexOf(key))) % upstreams.length] ?? '');

/** No response through the balancer names its upstream. */
export const unnamed = rewritten(http({ balancer: true }), (response) =>
  response.kind === 'http' ? omit(response, ['servedBy']) : undefined,
);

/** The root of that upstream has nothing in that list, directly and through the balancer. */
export const lacking = (name: string, list: 'rotations' | 'autoselect'): Edit =>
  patched(
    (request, one) => http({ path: '/' })(request, one) && (request.factors.node ?? httpOf(one)?.servedBy?.raw) === name,
    ({ body }) => ({ body: JSON.stringify({ ...JSON.parse(body), [list]: [] }) }),
  );
