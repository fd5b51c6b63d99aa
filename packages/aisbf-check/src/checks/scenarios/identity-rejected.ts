import type { Identity } from '../../cluster-file/cluster.js';
import type { Destination } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging } from '../core/judging.js';
import { answered } from '../core/responses.js';
import { asIdentity, emptyChat, tokenProbe } from '../probes/http.js';

/**
 * Whether a node rejects an identity before it calls any provider: because of its token, or with a 5xx when the user's tier is broken.
 * The probe is an empty chat or a token probe, so it costs no completion.
 */
export function* isIdentityRejected(ctx: CheckContext, to: Destination, identity: Identity): Judging<boolean> {
  if (to.kind !== 'node') return false;
  const isUser = identity.kind === 'user';
  if (isUser && identity.username === undefined) return false;
  const bearer = asIdentity(identity.id);
  const authProbe = isUser ? emptyChat(to, bearer, ctx.contract.chatPath(identity.username)) : tokenProbe(ctx, to, bearer);
  const response = yield* attempt(answered(authProbe));
  if (response.kind === 'ended') return false;
  const { http, reading } = response.value;
  return (isUser && http.status >= 500) || reading.refusal !== undefined;
}
