import type { Endpoint, EndpointId } from './contract.js';
import { autoselectsSchema, healthSchema, modelsSchema, providersSchema, rootSchema, rotationsSchema, versionSchema } from './schemas.js';

const listing = (id: EndpointId, path: string, auth: Endpoint['auth'], schema: Endpoint['schema'], citation: string): Endpoint => ({
  id,
  method: 'GET',
  path,
  auth,
  schema,
  citation: `docs/internals/aisbf ${citation}`,
});

/** Model listings need Redis. While it is down they hang like chats do (measured: 30 s and more). */
const models = (id: EndpointId, path: string, auth: Endpoint['auth'], citation: string): Endpoint => ({
  ...listing(id, path, auth, modelsSchema, citation),
  needsCache: true,
});

/** The read-only endpoints of released AISBF nodes. `/health` needs a global token, and the model listings below /api are public. */
export const releasedEndpoints: Readonly<Record<EndpointId, Endpoint>> = {
  root: listing('root', '/', 'open', rootSchema, '1.3 (GET /), 1.2 (exempt from authentication)'),
  health: listing('health', '/health', 'global', healthSchema, '1.3 (GET /health), 12.C'),
  version: listing('version', '/version', 'global', versionSchema, '1.3 (GET /version)'),
  models: models('models', '/api/models', 'open', '1.4, 1.2 (exempt from authentication), 9 (Redis gone)'),
  'models-v1': models('models-v1', '/api/v1/models', 'open', '1.4, 1.2 (exempt from authentication)'),
  'models-global': models('models-global', '/v1/models', 'global', '1.4'),
  providers: listing('providers', '/api/v1/providers', 'global', providersSchema, '1.3 (GET /api/v1/providers)'),
  rotations: listing('rotations', '/api/rotations', 'global', rotationsSchema, '1.4 (rotation listings)'),
  autoselects: listing('autoselects', '/api/autoselect', 'global', autoselectsSchema, '1.4 (autoselect listings)'),
};

/** The endpoints as AISBF's playbook describes them. There `/health` needs no token, so `/version` must be used to test one. */
export const playbookEndpoints: Readonly<Record<EndpointId, Endpoint>> = {
  ...releasedEndpoints,
  health: { ...releasedEndpoints.health, auth: 'open', citation: 'the playbook: /health is open' },
};
