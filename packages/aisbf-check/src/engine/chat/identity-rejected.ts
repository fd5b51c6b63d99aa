import type { Identity } from '../../cluster-file/cluster.js';
import type { Destination } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging } from '../judging.js';
import { asIdentity, emptyChatRequest, tokenProbe } from '../probes/http.js';
import { answered } from '../responses.js';

/**
 * Whether a node rejects an identity before it calls any provider. A node does so if it does not accept the token, or with a 5xx if the
 * user's account tier is broken. The request is an empty chat for a user and a token check otherwise, so it costs no completion.
 */
export function* isIdentityRejected(ctx: CheckContext, to: Destination, identity: Identity): Judging<boolean> {
  if (to.kind !== 'node') return false;
  const isUser = identity.kind === 'user';
  if (isUser && identity.username === undefined) return false;
  const bearer = asIdentity(identity.id);
  const authProbe = isUser ? emptyChatRequest(to, bearer, ctx.contract.chatPath(identity.username)) : tokenProbe(ctx, to, bearer);
  const response = yield* attempt(answered(authProbe));
  if (response.kind === 'ended') return false;
  const { http, reading } = response.value;
  const isTokenRefused = reading.refusal !== undefined;
  return (isUser && http.status >= 500) || isTokenRefused;
}
