import { isPlainObject } from 'es-toolkit';
import type { ExchangeWithResponse } from './exchange.js';
import { modelInPath, routeInPath } from './provider-endpoints.js';
import { isReleasedPath } from './released-paths.js';

/** A node redirects a path with a slash at its end. */
const PATH_STATUSES = [307, 404, 405];

/** True if no release serves the path of a request, and the response is the one that a node gives for such a path. */
export function isUnservedPath({ request, http: { status }, reading: { refusal, meaning } }: ExchangeWithResponse): boolean {
  const [path = ''] = request.path.split('?', 1);
  const model = isPlainObject(request.body) ? String(request.body['model']) : '';
  // A node takes the `v2` of `/api/v2/chat/completions` for a provider.
  const namesNoProvider = modelInPath(path, model) !== undefined && routeInPath(path, model) === undefined;
  if (namesNoProvider && meaning.code === 'provider-unknown') return true;
  // A node checks a user's token before it looks for the path.
  if (!PATH_STATUSES.includes(status) && refusal !== 'user-token-on-global-path') return false;
  return /\/\/|.\/$/.test(path) || !isReleasedPath(path);
}
