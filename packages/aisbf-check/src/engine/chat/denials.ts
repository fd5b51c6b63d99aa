import { denialOf } from '../../contracts/denials.js';
import type { Exchange } from '../../contracts/exchange.js';
import { isDenial } from '../../contracts/failure-counts.js';
import { responseView } from '../../contracts/http-response.js';
import { isOlderVersion, NEWEST_RELEASE } from '../../contracts/supported-releases.js';
import { predatesRevision } from '../../record/probe-revision.js';
import type { CheckContext } from '../check.js';
import type { Judging } from '../judging.js';
import { mayLock, releaseOn } from '../node-release.js';

// Since AISBF 0.100.0, one 401 or 403 through a route locks that provider on that node, for all models and users and without an end.
// A direct chat shows such a denial without harm, and only a node that locks passes on its status.

/** A node's own validation has this status. */
const INVALID_REQUEST = 422;

/** Decides whether a route could lock the member that has got this direct chat. On an unknown release, any unknown error may do so. */
export function* isDenied(ctx: CheckContext, { request, http, reading }: Exchange): Judging<boolean> {
  const { meaning, isFromGateway } = reading;
  if (request.to.kind !== 'node' || http === undefined || http.status < 400 || isFromGateway || predatesRevision(ctx, 13)) return false;
  if (isDenial(http.status) && meaning.reachedProvider) return true;
  const isUnknown = meaning.code === 'garbage' && http.status !== INVALID_REQUEST && denialOf(responseView(http)) === undefined;
  if (!isUnknown) return false;
  const responses = yield [request];
  if (isDenial(http.status)) return mayLock(ctx, responses, request.to.id);
  return isOlderVersion(NEWEST_RELEASE, releaseOn(ctx, responses, request.to.id));
}
