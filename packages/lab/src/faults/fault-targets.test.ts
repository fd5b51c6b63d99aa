import { describe, expect, it } from 'vitest';
import { LabUsageError } from '../support/errors.js';
import { labSpec } from '../topology/lab-spec.js';
import { narrowLabSpec } from '../topology/narrow.js';
import type { LabSpec } from '../topology/spec.js';
import { findFault } from './find-fault.js';
import { rankedProviders, streamingProvider } from './helpers/lab-providers.js';
import { rankedRotations } from './helpers/lab-rotations.js';
import { parseRoute } from './helpers/parse-route.js';
import { knownFaults } from './registry.js';

const spec = labSpec({ nodes: 3 });

describe('the default lab', () => {
  const nodes = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
  const providers = ['alpha', 'beta', 'gamma'];
  const users = ['admin', 'alice', 'bob', 'probe'];
  const routes = [
    'chat-default',
    'support-private',
    'coding-default',
    'direct-alpha',
    'direct-beta',
    'direct-gamma',
    'alice-own',
    'bob-own',
  ];
  const BY_KIND = {
    node: { targets: nodes, usual: 'aisbf-3' },
    identity: { targets: ['ops', ...users], usual: 'alice' },
    user: { targets: users, usual: 'alice' },
    route: { targets: routes, usual: 'chat-default' },
    provider: { targets: providers, usual: 'alpha' },
    environment: { targets: ['staging'], usual: 'staging' },
    'node/provider': { targets: nodes.flatMap((node) => providers.map((provider) => `${node}/${provider}`)), usual: 'aisbf-3/alpha' },
    table: { targets: ['user_api_tokens', 'users'], usual: 'user_api_tokens' },
    none: { targets: [], usual: '' },
  };

  it('takes every fault at every component of its kind', () => {
    for (const fault of knownFaults) {
      const lab = fault.id === 'node-locked-provider' ? { ...spec, release: '0.100.0' } : spec;
      expect({ targets: fault.targets(lab), usual: findFault(fault.id, lab).target }, fault.id).toEqual(BY_KIND[fault.at]);
    }
  });

  it.each([
    ['all routes', spec],
    ['one route', narrowLabSpec(spec, { routes: ['direct-gamma'] })],
    ['another order', { ...spec, routes: [], rotations: spec.rotations.toReversed() }],
  ])('has the same rotation and providers for faults with %s', (_name, lab) => {
    const chosen = [rankedRotations(lab)[0], rankedProviders(lab)[0], streamingProvider(lab)].map((one) => one?.id);
    expect(chosen).toEqual(['support-private-rotation', 'alpha', 'beta']);
  });
});

describe('a lab that lacks something', () => {
  const only = (...identities: string[]): LabSpec => narrowLabSpec(spec, { identities });
  const withRotation = (...providers: string[]): LabSpec => ({
    ...spec,
    rotations: [{ id: 'main', members: providers.map((provider) => ({ provider, model: 'chat-model', weight: 1 })) }],
  });
  const oneProvider: LabSpec = { ...spec, providers: spec.providers.slice(0, 1), rotations: [], autoselects: [] };
  const open: LabSpec = { ...spec, authentication: false };
  const drifted: LabSpec = { ...spec, nodeRoutes: [{ node: 'aisbf-3', rotations: spec.rotations.slice(1) }] };
  const mcpUser: LabSpec = { ...spec, identities: [{ id: 'bot', name: 'bot', kind: 'user', username: '42', scope: 'mcp' }] };

  it.each([
    ['node-lacks-rotation', oneProvider, 'the lab has no rotation'],
    ['node-lacks-rotation:aisbf-3', drifted, 'aisbf-3 lacks the rotation support-private-rotation already'],
    ['node-other-weights', withRotation('alpha'), 'no rotation of the lab has two working members on different servers'],
    ['node-other-upstream', oneProvider, 'all providers of the lab are on one server'],
    ['node-cuts-streams', oneProvider, 'no provider of the lab delivers whole streams'],
    ['provider-down-covered:alpha', withRotation('alpha'), 'the rotation main has no working member on another server than alpha'],
    ['provider-down-covered:gamma', withRotation('alpha', 'beta'), 'no rotation has gamma as a member'],
    ['route-missing:support-private', oneProvider, 'the route support-private is missing already'],
    ['node-auth-off', open, 'aisbf-3 requires no token'],
    ['balancer-drops-authorization', open, 'aisbf-1 requires no token'],
    ['token-inactive', only('ops'), 'the lab has no user'],
    ['token-inactive:alice', only('ops'), 'the lab has no user'],
    ['node-keeps-tokens', only('ops'), 'the lab has no user with a token for the API'],
    ['node-lacks-global-token', only('alice'), 'the lab has no global token'],
    ['tokens-exchanged', only('ops', 'alice'), 'the lab has only one user'],
    ['token-scope-mcp', mcpUser, 'the token has the scope mcp'],
    ['username-differs', mcpUser, 'the username has no letter'],
    ['node-locked-provider', spec, 'nodes before AISBF 0.100.0 lock no provider'],
    ['limit-counted-per-node', labSpec({ nodes: 1 }), 'it needs 2 nodes'],
    ['tier-blocks-user', labSpec({ nodes: 3, contract: 'playbook' }), 'nodes that follow the playbook cannot show it'],
  ])('refuses %s', (request, lab, why) => {
    expect(() => findFault(request, lab)).toThrow(LabUsageError);
    expect(() => findFault(request, lab)).toThrow(
      new RegExp(`^Failed to inject ${request.replace(':', ' at ')}: ${why}.*\\. Please .+\\.$`),
    );
  });

  it.each([
    ['node-lacks-rotation', withRotation('alpha'), 'aisbf-3'],
    ['node-lacks-rotation', drifted, 'aisbf-2'],
    ['node-other-weights', withRotation('alpha', 'beta'), 'aisbf-3'],
    ['node-mixes-answers', oneProvider, 'aisbf-3'],
    ['provider-down-covered', withRotation('beta', 'gamma'), 'beta'],
    ['route-missing', oneProvider, 'direct-alpha'],
    ['node-on-other-database', only('ops'), 'aisbf-3'],
    ['node-down', open, 'aisbf-3'],
    ['token-inactive', mcpUser, 'bot'],
  ])('still takes %s', (request, lab, target) => {
    expect(findFault(request, lab).target).toBe(target);
  });
});

it.each([
  ['rotation:eu:fast', 'rotation', 'eu:fast'],
  ['rotations/a/b', 'rotation', 'a/b'],
  ['autoselect/chat', 'autoselect', 'chat'],
  ['user-provider:desk', 'user-provider', 'desk'],
  ['local/library/llama3:8b', 'provider', 'local'],
  ['rotation-eu/large', 'provider', 'rotation-eu'],
])('the model %s names the %s %s', (model, kind, id) => {
  expect(parseRoute(model)).toEqual({ kind, id });
});
