import { z } from 'zod';
import { MAX_NODES } from './lab-spec.js';
import type { LabSpec } from './spec.js';

const environmentName = z.enum(['production', 'staging']);
const node = z.strictObject({
  id: z.string(),
  name: z.string(),
  environment: environmentName,
  host: z.string(),
  prefixGroup: z.int().exactOptional(),
  isBelowCachePrefix: z.boolean().exactOptional(),
});
/** The name goes into SQL statements and an option file without quotes. */
const sqlName = z.string().regex(/^\w+$/);
const environment = z.strictObject({
  name: z.string(),
  schema: sqlName,
  account: sqlName,
  cachePrefix: z.string(),
  responsePrefix: z.string(),
});
const provider = z.strictObject({
  id: z.string(),
  type: z.enum(['ollama', 'kilo']),
  host: z.string(),
  endpoint: z.string(),
  model: z.string(),
  otherModels: z.array(z.string()).exactOptional(),
  timeoutSeconds: z.number().exactOptional(),
});
const member = z.strictObject({ provider: z.string(), model: z.string(), weight: z.number(), maxTokens: z.int().exactOptional() });
const rotations = z.array(z.strictObject({ id: z.string(), members: z.array(member) }));
const autoselects = z.array(
  z.strictObject({ id: z.string(), selectionModel: z.string(), choices: z.array(z.string()), fallback: z.string().exactOptional() }),
);
const identity = z.strictObject({
  id: z.string(),
  name: z.string(),
  kind: z.enum(['global', 'user']),
  username: z.string().exactOptional(),
  role: z.enum(['user', 'admin']).exactOptional(),
  scope: z.enum(['api', 'mcp', 'both']).exactOptional(),
  harness: z.boolean().exactOptional(),
  own: provider.exactOptional(),
});

export const labSpecSchema: z.ZodType<LabSpec> = z.strictObject({
  cluster: z.string(),
  contract: z.enum(['aisbf-0.99', 'playbook']),
  release: z.string(),
  nodes: z.array(node).min(1).max(MAX_NODES),
  staging: node,
  environments: z.strictObject({ production: environment, staging: environment }),
  providers: z.array(provider).min(1),
  rotations,
  autoselects,
  nodeRoutes: z
    .array(
      z.strictObject({
        node: z.string(),
        providers: z.array(provider).exactOptional(),
        rotations: rotations.exactOptional(),
        autoselects: autoselects.exactOptional(),
      }),
    )
    .exactOptional(),
  specs: z.array(z.record(z.string(), z.unknown())).exactOptional(),
  allowsHarm: z.boolean().exactOptional(),
  dashboards: z.array(z.strictObject({ id: z.string(), username: z.string() })).exactOptional(),
  identities: z.array(identity),
  stagingIdentity: identity,
  routes: z.array(z.strictObject({ id: z.string(), name: z.string(), model: z.string(), identities: z.array(z.string()) })),
  responseTtl: z.number(),
  maxResponseTtl: z.number(),
  maxLatencyMs: z.number(),
  order: z.strictObject({ nodes: z.array(z.string()), identities: z.array(z.string()), routes: z.array(z.string()) }).exactOptional(),
});
