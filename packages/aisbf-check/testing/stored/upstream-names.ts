import { omit, once } from 'es-toolkit';
import { balancerRootRequests } from '../../src/engine/balancer/balancer-roots.js';
import type { HttpRequest } from '../../src/model/probe-request.js';
import { type Edit, http, httpOf, patched } from './edits.js';
import { healthy } from './records.js';
import { contextOf } from './rerun.js';
import { rewritten } from './store-responses.js';

/** These edits of the stored healthy run set the upstream that served each `GET /`, so that no test depends on what the balancer chose. */

const turns = once(() => balancerRootRequests(contextOf()).map(({ key }) => key));

/** The fallback response for requests from other client addresses, which a healthy run never sends. */
const rootOfNode = once(() => {
  const root = healthy().observations.find((one) => http({ node: 'aisbf-1', path: '/' })(one.question, one));
  return root && httpOf(root);
});

/** Sets the upstream of each `GET /` through the balancer. A name that does not begin with `aisbf-` is an undeclared upstream. */
export const servedBy =
  (pick: (request: HttpRequest) => string): Edit =>
  (probe) => {
    const { question } = probe;
    const response = httpOf(probe) ?? rootOfNode();
    if (response === undefined || question.kind !== 'http' || !http({ balancer: true, path: '/' })(question, probe)) return undefined;
    const raw = pick(question);
    return { outcome: { kind: 'answered', answer: { ...response, servedBy: raw.startsWith('aisbf-') ? { raw, node: raw } : { raw } } } };
  };

/** These upstreams serve `GET /` through the balancer in turn. */
export const inTurn = (...upstreams: readonly string[]): Edit =>
  servedBy(({ key, fromAddress }) => upstreams[(fromAddress ?? Math.max(0, turns().indexOf(key))) % upstreams.length] ?? '');

/** No response through the balancer names its upstream. */
export const unnamed = rewritten(http({ balancer: true }), (response) =>
  response.kind === 'http' ? omit(response, ['servedBy']) : undefined,
);

/** Empties a list in this node's response to `GET /`, both directly and through the balancer. */
export const lacking = (name: string, list: 'rotations' | 'autoselect'): Edit =>
  patched(
    (request, one) => http({ path: '/' })(request, one) && (request.factors.node ?? httpOf(one)?.servedBy?.raw) === name,
    ({ body }) => ({ body: JSON.stringify({ ...JSON.parse(body), [list]: [] }) }),
  );
