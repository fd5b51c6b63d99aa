import type { Cluster } from '../../cluster-file/cluster.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { lookUpPath } from '../../contracts/released-paths.js';
import { didYouMean } from '../../model/did-you-mean.js';
import { type Evaluation, MET, metWithWarning, mismatch } from './mismatch.js';

function doubtAboutUser(path: string, { identities }: Cluster): string | undefined {
  const username = /^\/(?:api|mcp)\/u\/([^/]+)\//.exec(path)?.[1];
  const declared = identities.flatMap((identity) => identity.username ?? []).map(encodeURIComponent);
  if (username === undefined || declared.includes(username)) return undefined;
  const suggestion = didYouMean(username, declared);
  return suggestion === ''
    ? undefined
    : `no identity has the username "${username}"${suggestion}, and a node rejects the path of an unknown user too`;
}

/** Tests that a rejected request had a path that exists. A node checks the token before the path, so a 401 or 403 does not show that. */
export function evaluateRejectedPath({ request, http: { status }, reading }: ExchangeWithResponse, cluster: Cluster): Evaluation {
  const [path = ''] = request.path.split('?', 1);
  const { isKnown, suggestion } = lookUpPath(path);
  if (isKnown) return metWithWarning(doubtAboutUser(path, cluster));
  if (status === 404 || status === 405) {
    const advice = `if that is meant, write status: ${status}`;
    return suggestion === ''
      ? metWithWarning(`${path} returns ${status}, so it may exist for nobody; ${advice}`)
      : mismatch('a path that exists and is refused', `no such path${suggestion}; ${advice}`);
  }
  const isRejectedUnseen = reading.refusal !== undefined || suggestion !== '';
  return isRejectedUnseen
    ? metWithWarning(`no supported release has the path ${path}${suggestion}, so its ${status} shows nothing; name a path that exists`)
    : MET;
}
