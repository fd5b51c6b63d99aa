import { z } from 'zod';
import type { Cluster } from '../cluster-file/cluster.js';
import { Secret } from '../model/secret.js';

/** A record stores a secret as `${NAME}`. It is restored with that name and an empty value, so no request can be sent with it. */
const secret = z.string().transform((text) => new Secret(text.replace(/^\$\{(.*)\}$/s, '$1'), ''));
const identity = z.looseObject({ id: z.string(), kind: z.enum(['global', 'user']), token: secret });
const objectWithId = z.looseObject({ id: z.string() });
const proxyServer = z.looseObject({ url: z.string(), login: secret.exactOptional() });

const storedClusterSchema = z.looseObject({
  name: z.string(),
  environment: z.string(),
  contract: z.string(),
  lab: z.looseObject({ options: z.record(z.string(), z.array(z.string())) }).exactOptional(),
  entry: z
    .looseObject({ headers: z.record(z.string(), z.string()).exactOptional(), headerSecrets: z.array(secret).exactOptional() })
    .exactOptional(),
  nodes: z.array(z.looseObject({ id: z.string(), url: z.string() })),
  dns: z.array(z.looseObject({ id: z.string(), url: z.url(), addresses: z.array(z.string()).exactOptional() })).exactOptional(),
  identities: z.array(identity),
  dashboards: z.array(z.looseObject({ id: z.string(), username: z.string(), password: secret })).exactOptional(),
  mysql: z.looseObject({ url: secret, writeUrl: secret.exactOptional(), nodesAccount: secret.exactOptional() }).exactOptional(),
  redis: z.looseObject({ url: secret, cachePrefix: z.string(), responsePrefix: z.string() }).exactOptional(),
  proxy: z
    .looseObject({
      by: z.enum(['file', 'option']),
      source: z.enum(['url', 'env']),
      http: proxyServer.exactOptional(),
      https: proxyServer.exactOptional(),
      noProxy: z.array(z.string()),
    })
    .exactOptional(),
  neighbours: z.array(z.looseObject({ name: z.string(), probe: z.looseObject({ identity }).exactOptional() })),
  rateLimit: z.looseObject({ identity }).exactOptional(),
  routes: z.array(objectWithId),
  consistency: z.array(objectWithId),
  // Older records lack `observeMs`.
  limits: z.looseObject({ observeMs: z.number().default(0) }),
  allow: z.array(z.string()),
  waivers: z.array(z.looseObject({ finding: z.string() })),
});

/** Only narrows the type. The schema has already validated the fields that readers depend on. */
const isCluster = (value: unknown): value is Cluster => typeof value === 'object' && value !== null && 'limits' in value;

/** Restores the cluster from the JSON of a run record. Its secrets keep their names, but have no values. @throws {z.ZodError} if it is invalid */
export function reviveCluster(json: unknown): Cluster {
  const revived: unknown = storedClusterSchema.parse(json);
  if (!isCluster(revived)) throw new Error('its cluster is incomplete');
  return revived;
}
