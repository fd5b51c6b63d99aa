import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { globalIdentities, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, factorsOf } from '../../../engine/probes/http.js';
import { requestKey } from '../../../model/key.js';
import type { Destination, HttpRequest } from '../../../model/probe-request.js';

/** A request size that is below any limit. */
export const SMALL_BODY_BYTES = 512;

/** No provider has this name, so a node reads the request and then reports an unknown model. */
const NO_MODEL = 'aisbf-check-no-such-provider/none';

/** Returns the identities that may send the request: one of each kind, in case a token is declared as the wrong kind. */
export const sendersOf = ({ cluster }: CheckContext): readonly Identity[] => [
  ...globalIdentities(cluster).slice(0, 1),
  ...userIdentities(cluster).slice(0, 1),
];

/** Builds a chat that is padded to `bodyBytes`. Its model does not exist, so it reaches no provider and counts as a read. */
export function sizedChat(ctx: CheckContext, to: Destination, identity: Identity, bodyBytes: number, nth = 0): HttpRequest {
  const path = ctx.contract.chatPath(identity.username);
  const body = { model: NO_MODEL, messages: [{ role: 'user', content: 'aisbf-check: how large may this be?' }], max_tokens: 1 };
  const bearer = asIdentity(identity.id);
  const parts = { to, bearer, method: 'POST' as const, path, body };
  const key = requestKey({ ...parts, nth: `${bodyBytes} bytes, ${nth}` });
  return { kind: 'http', key, effect: 'read', factors: factorsOf(to, bearer), ...parts, fresh: true, bodyBytes };
}
