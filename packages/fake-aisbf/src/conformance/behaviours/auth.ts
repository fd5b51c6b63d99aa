import { type Behaviour, behaviour, type CallerKind, type Request, statusAndBody } from '../behaviour.js';

/** `section` refers to `docs/internals/aisbf`. */
/** A node says `degraded` while it keeps a provider locked. That is a state of the cluster, and no behaviour of a release. */
const withoutLocks: Behaviour['show'] = (reply) => statusAndBody(reply).replace(/^200 \{"status":"degraded",.*/s, '200 {"status":"ok"}');

const define = (id: string, title: string, section: string, request: Request): Behaviour =>
  behaviour({ id, title, citation: section, request }, withoutLocks);

const requestAs = (as: CallerKind, path: string): Request => ({ as, path });

/** See docs/internals/aisbf 1.2, 1.3 and 2. */
export const auth: readonly Behaviour[] = [
  define('health-nobody', 'GET /health without a token', '1.3', requestAs('nobody', '/health')),
  define('health-stranger', 'GET /health with an unknown token', '1.3', requestAs('stranger', '/health')),
  define('health-global', 'GET /health with a global token', '1.3', requestAs('global', '/health')),
  define('health-user', "GET /health with a user's token", '1.3', requestAs('user', '/health')),
  define('health-lower-case', 'GET /health, the scheme in lower case', '1.2', {
    ...requestAs('global', '/health'),
    header: ['authorization', 'bearer {token}'],
  }),
  define('health-x-api-key', 'GET /health, the token as x-api-key', '1.2', {
    ...requestAs('global', '/health'),
    header: ['x-api-key', '{token}'],
  }),
  define('health-head', 'HEAD /health', '1.3', { ...requestAs('global', '/health'), method: 'HEAD' }),
  define('health-options', 'OPTIONS /health', '1.3', { ...requestAs('global', '/health'), method: 'OPTIONS' }),
  define('version-nobody', 'GET /version without a token', '1.2', requestAs('nobody', '/version')),
  define('version-stranger', 'GET /version with an unknown token', '1.2', requestAs('stranger', '/version')),
  define('version-user', "GET /version with a user's token", '1.6', requestAs('user', '/version')),
  define('unknown-path-nobody', 'an unknown path without a token', '1.2', requestAs('nobody', '/no/such/path')),
  define('unknown-path-global', 'an unknown path with a global token', '1.3', requestAs('global', '/no/such/path')),
  // `none` is not a valid type of configuration. So the node checks the token on these paths, but reads no configuration.
  define('user-own-path', "a user's own path, a word that is none", '1.4', requestAs('user', '/api/u/{username}/none/models')),
  define('user-other-path', "another user's path", '1.6', requestAs('user', '/api/u/{username}-other/none/models')),
  define('user-path-global', "a user's path with a global token", '1.6', requestAs('global', '/api/u/{username}/none/models')),
  define('user-path-nobody', "a user's path without a token", '1.2', requestAs('nobody', '/api/u/{username}/none/models')),
];
