import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { memoize } from 'es-toolkit';
import type { Cluster } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import { loadCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { LATE_PROMPT, type Shape } from './draw.js';
import { GLOBAL_TOKEN, REDIS_PREFIXES } from './nodes.js';
import { ADMIN_TOKEN, USER_TOKEN } from './stores.js';
import { BALANCER_PORT } from './world.js';

const specsWith = (maxLatencyMs: number | undefined) => [
  {
    name: 'the rotation answers',
    as: 'ops',
    chat: { model: 'rotation:chat', prompt: 'Say hello.' },
    ...(maxLatencyMs && { expect: { maxLatencyMs } }),
  },
  { name: 'beta streams', as: 'ops', chat: { model: 'beta/chat-model', prompt: 'Say hello.', stream: true } },
  { name: 'alice lists her providers', as: 'alice', request: 'GET /api/u/alice/providers', mayFreezeConfig: true },
  { name: 'nodes list the same models', as: 'ops', request: 'GET /api/v1/models', expect: { sameOnAllNodes: 'sort(data[].id)' } },
];

const LATE_SPECS = ['Say thanks.', LATE_PROMPT].map((prompt) => ({ name: prompt, as: 'ops', chat: { model: 'rotation:chat', prompt } }));

const env = {
  OPS: GLOBAL_TOKEN,
  ADMIN: ADMIN_TOKEN,
  ALICE: USER_TOKEN,
  MYSQL: 'mysql://reader@mysql.invalid/aisbf',
  REDIS: 'redis://redis.invalid',
};
export const variable = (name: keyof typeof env): string => `\${${name}}`;

/** The seams open no socket, and read only the port. A remote address is one of those that are reserved for examples. */
export const urlOf = (number: number, isRemote = false): string =>
  `http://${isRemote ? `192.0.2.${number + 1}` : '127.0.0.1'}:${BALANCER_PORT + number}`;

export const loadClusterText = memoize((text: string): Promise<Cluster> => {
  // The folder of the bundle is temporary.
  const path = fileURLToPath(new URL(`aisbf-check-${process.pid}.yaml`, import.meta.url));
  writeFileSync(path, text);
  return loadCluster(path, env);
});

/** Returns the cluster file as a team would write it, with the default time-outs. */
export function clusterOf({ nodes, balancer, stores, specs, lateSpecs, limitMs, specLimitMs, perNode }: Shape): Promise<Cluster> {
  const expect = limitMs === undefined ? {} : { expect: { maxLatencyMs: limitMs } };
  const file = {
    nodes: Array.from({ length: nodes }, (_, index) => ({ id: `n${index + 1}`, url: urlOf(index + 1) })),
    identities: [
      { id: 'ops', kind: 'global', token: variable('OPS') },
      { username: 'alice', token: variable('ALICE') },
    ],
    routes: [
      { id: 'chat', model: 'rotation:chat', identities: ['ops'], ...expect },
      { id: 'auto', model: 'autoselect:auto', identities: ['ops'], ...expect },
    ],
    ...(balancer && { entry: { url: urlOf(0), upstreamHeader: 'x-upstream' } }),
    ...(stores && { mysql: { url: variable('MYSQL') }, redis: { url: variable('REDIS'), ...REDIS_PREFIXES } }),
    ...(perNode && { limits: { perNode } }),
    ...(specs && { specs: [...specsWith(specLimitMs), ...(lateSpecs ? LATE_SPECS : [])] }),
  };
  return loadClusterText(JSON.stringify(file));
}
