import { expect, test } from 'vitest';
import { clusterOf, OPS_TOKEN } from '../../../testing/runner/clusters.js';
import { Secret } from '../../model/secret.js';
import { commandEnvironment } from './command-environment.js';

const redis = { url: new Secret('REDIS_URL', 'redis://:root@redis.test'), cachePrefix: 'a:', responsePrefix: 'b:', maxTtlSeconds: 60 };
const cluster = clusterOf(['http://n1.test'], { redis });
const RELAY = { url: 'http://127.0.0.1:9', token: 'relay-1', username: 'a b' };

test('the variables point to the relay, past any proxy', () => {
  expect(commandEnvironment({ OPENAI_BASE_URL: 'https://ai.test', no_proxy: 'corp.test' }, cluster, RELAY).env).toMatchObject({
    ...{ OPENAI_BASE_URL: 'http://127.0.0.1:9/api/u/a%20b', OPENAI_API_KEY: 'relay-1', NO_PROXY: 'corp.test,127.0.0.1' },
    ...{ BALANCER: 'http://127.0.0.1:9', API_USER: 'a b', TOKEN: 'relay-1' },
  });
  expect(commandEnvironment({}, cluster, { ...RELAY, username: undefined }).env['OPENAI_BASE_URL']).toBe('http://127.0.0.1:9/api/v1');
});

test('only variables that hold a secret of the cluster file are removed', () => {
  const secrets = { AUTH: `Bearer ${OPS_TOKEN}`, REDIS_PASSWORD: 'root' };
  const others = { USER: 'root', CONFIG: '/root/shop.yaml', STRIPE_KEY: 'sk_live_0123456789abcdef' };
  const { env, removedVariables } = commandEnvironment({ ...secrets, ...others, TOKEN: OPS_TOKEN }, cluster, RELAY);
  expect(removedVariables).toEqual(['AUTH', 'REDIS_PASSWORD']);
  expect(env).toMatchObject(others);
  expect(JSON.stringify(env)).not.toContain(OPS_TOKEN);
});
