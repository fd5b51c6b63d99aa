import type { Topic } from '../recording.js';
import { get } from '../rows.js';

// Names such as `ol1`, `kiA`, `rr` and `auto1` are providers and routes in the configuration of the recorded node.

export const listings: Topic = {
  name: 'listings',
  about: 'what a node says it has: ids, models, providers, rotations, autoselects',
  rows: [
    get('root', '/', 'none'),
    get('api-models', '/api/models', 'none'),
    get('api-v1-models', '/api/v1/models', 'none'),
    get('api-v1-models-user', '/api/v1/models', 'user'),
    get('v1-models', '/v1/models'),
    get('models', '/models'),
    get('v1-chat-models', '/v1/chat/models'),
    get('model-by-id', '/api/v1/models/ol1/m1'),
    get('model-by-id-rotation', '/api/v1/models/rotation/rr'),
    get('model-by-id-unknown', '/api/v1/models/nope'),
    get('providers', '/api/v1/providers'),
    get('providers-health', '/api/v1/providers/health'),
    get('rotations', '/api/rotations'),
    get('rotation', '/api/rotations/rr'),
    get('rotation-unknown', '/api/rotations/nope'),
    get('rotations-models', '/api/rotations/models'),
    get('autoselects', '/api/autoselect'),
    get('autoselect', '/api/autoselect/auto1'),
    get('autoselect-unknown', '/api/autoselect/nope'),
    get('autoselect-models', '/api/autoselect/models'),
    get('provider-models', '/api/kiA/models'),
    get('provider-models-ollama', '/api/ol1/models'),
    get('rotation-models', '/api/rr/models'),
    get('autoselect-members', '/api/auto1/models'),
    get('unknown-models', '/api/nope/models'),
    get('cache-stats', '/api/v1/cache/stats'),
  ],
};

export const userListings: Topic = {
  name: 'user-listings',
  about: "what a node says a user has, and a role-admin user's view with the global ones",
  rows: [
    get('models', '/api/u/alice/models', 'user'),
    get('providers', '/api/u/alice/providers', 'user'),
    get('rotations', '/api/u/alice/rotations', 'user'),
    get('autoselects', '/api/u/alice/autoselects', 'user'),
    get('providers-models', '/api/u/alice/providers/models', 'user'),
    get('rotations-models', '/api/u/alice/rotations/models', 'user'),
    get('autoselects-models', '/api/u/alice/autoselects/models', 'user'),
    get('other-word-models', '/api/u/alice/none/models', 'user'),
    get('own-provider-models', '/api/u/alice/myp/models', 'user'),
    get('providers-health', '/api/u/alice/providers/health', 'user'),
    get('empty-models', '/api/u/carol/models', 'user-without-config'),
    get('empty-providers', '/api/u/carol/providers', 'user-without-config'),
    get('admin-models', '/api/u/root1/models', 'user-admin'),
    get('admin-providers', '/api/u/root1/providers', 'user-admin'),
    get('admin-rotations', '/api/u/root1/rotations', 'user-admin'),
    get('admin-autoselects', '/api/u/root1/autoselects', 'user-admin'),
    get('tiered-models', '/api/u/bob/models', 'user-tiered'),
    get('tiered-providers-models', '/api/u/bob/providers/models', 'user-tiered'),
    get('tiered-providers', '/api/u/bob/providers', 'user-tiered'),
    get('tiered-rotations', '/api/u/bob/rotations', 'user-tiered'),
  ],
};
