import type { Endpoint, EndpointId } from './contract.js';
import { autoselectsSchema, healthSchema, modelsSchema, providersSchema, rootSchema, rotationsSchema, versionSchema } from './schemas.js';

const endpoint = (id: EndpointId, path: string, auth: Endpoint['auth'], schema: Endpoint['schema'], citation: string): Endpoint => ({
  id,
  method: 'GET',
  path,
  auth,
  schema,
  citation: `docs/internals/aisbf ${citation}`,
});

/** Model listings need Redis. While it is down they hang like chats do (measured: 30 s and more). */
const modelListing = (id: EndpointId, path: string, auth: Endpoint['auth'], citation: string): Endpoint => ({
  ...endpoint(id, path, auth, modelsSchema, citation),
  needsCache: true,
});

/** The read-only endpoints of released AISBF nodes. `/health` needs a global token, and the model listings below /api are public. */
export const releasedEndpoints: Readonly<Record<EndpointId, Endpoint>> = {
  root: endpoint('root', '/', 'open', rootSchema, '1.3 (GET /), 1.2 (exempt from authentication)'),
  health: endpoint('health', '/health', 'global', healthSchema, '1.3 (GET /health)'),
  version: endpoint('version', '/version', 'global', versionSchema, '1.3 (GET /version)'),
  models: modelListing('models', '/api/models', 'open', '1.4, 1.2 (exempt from authentication), 5.5 (Redis gone)'),
  'models-v1': modelListing('models-v1', '/api/v1/models', 'open', '1.4, 1.2 (exempt from authentication)'),
  'models-global': modelListing('models-global', '/v1/models', 'global', '1.4'),
  providers: endpoint('providers', '/api/v1/providers', 'global', providersSchema, '1.3 (GET /api/v1/providers)'),
  rotations: endpoint('rotations', '/api/rotations', 'global', rotationsSchema, '1.4 (rotation listings)'),
  autoselects: endpoint('autoselects', '/api/autoselect', 'global', autoselectsSchema, '1.4 (autoselect listings)'),
};

/** In the playbook `/health` needs no token, so only `/version` can test one. */
export const playbookEndpoints: Readonly<Record<EndpointId, Endpoint>> = {
  ...releasedEndpoints,
  health: { ...releasedEndpoints.health, auth: 'open', citation: 'the playbook: /health is open' },
};
