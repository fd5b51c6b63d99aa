import { z } from 'zod';
import { judgedSchemaNames } from '../contracts/schemas.js';
import { acceptedDifferencesSchema } from './accepted-differences-schema.js';
import {
  amount,
  count,
  date,
  headerName,
  id,
  model,
  outsideLeaves,
  positive,
  projection,
  query,
  regularExpression,
  request,
  text,
} from './leaves.js';
import { notifySchema } from './notify-schema.js';
import { DEFAULT_TIMEOUTS_MS } from './timeouts.js';
import type { ValueSources } from './value-sources.js';

/** Prefixes that released nodes use where nothing is configured (docs/internals/aisbf 5.1). */
const DEFAULT_CACHE_PREFIX = 'aisbf:';
const DEFAULT_RESPONSE_PREFIX = 'aisbf:response:';

/** More than anybody sends to a chat, and what a run may hold in memory. */
const LARGEST_BODY = 64 * 1024 * 1024;

const optional = z.exactOptional;

const reprieve = {
  reason: text.describe('Why this is tolerated.'),
  link: optional(z.url('not a valid URL')).describe('The address of a ticket.'),
  expires: date.describe('YYYY-MM-DD, the last day it holds.'),
};

/** A whole number with a default, in the unit that its key ends with. */
const limit = (value: number) => positive.default(value);

const limits = z.strictObject({
  connectTimeoutMs: limit(3_000).describe('Time to open a connection, in milliseconds.'),
  headersTimeoutMs: limit(DEFAULT_TIMEOUTS_MS.headersTimeoutMs).describe(
    'Time to the response headers. Applies to chats only if you set it.',
  ),
  bodyTimeoutMs: limit(DEFAULT_TIMEOUTS_MS.bodyTimeoutMs).describe('Longest pause within a body. Applies to chats only if you set it.'),
  requestTimeoutMs: limit(DEFAULT_TIMEOUTS_MS.requestTimeoutMs).describe(
    'Total time of one request, connection to last byte. Applies to chats only if you set it.',
  ),
  maxBodyBytes: limit(16 * 1024 * 1024).describe('Most of one response that is held. Of long listings only ids and the like are.'),
  perNode: limit(4).describe('Maximum concurrent requests to one node.'),
  inAll: limit(256).describe('Maximum concurrent requests of the whole run.'),
  storeTimeoutMs: limit(5_000).describe('Time for one MySQL statement or Redis command, in milliseconds.'),
  maxScannedKeys: limit(10_000).describe('Most Redis keys one sweep looks at.'),
  maxClockSkewMs: limit(5_000).describe('How far the clocks of nodes, Redis and MySQL may be apart.'),
  observeMs: z
    .int()
    .min(0)
    .default(10_000)
    .describe('How long a run that may spend observes the nodes at least: it sees only outages that fall into that time.'),
  minCertificateDays: limit(14).describe('Days that a certificate must hold still; fewer are a warning.'),
});

const expectation = z.strictObject({
  status: z.int().min(100).max(599).default(200).describe('The HTTP status of the response.'),
  schema: optional(z.enum(judgedSchemaNames)).describe('The shipped schema that the response must fit. Default: chat.'),
  prompt: optional(z.string().min(1)).describe('What the chat asks, after a unique prefix that bypasses the response cache.'),
  content: optional(regularExpression).describe('Regular expression that the text of the response must match.'),
  maxLatencyMs: optional(positive).describe('The longest time to the whole response, in milliseconds.'),
  maxTokens: optional(positive).describe('Limit of one response, in tokens of usage.total_tokens.'),
  streaming: optional(z.boolean()).describe('true: the route is also tested with a stream.'),
});

const budget = z
  .strictObject({
    requests: optional(count).describe('Most requests of a run.'),
    completions: optional(count).describe('Most completions of a run.'),
    tokens: optional(count).describe('Most tokens (usage.total_tokens) of a run.'),
    cost: optional(amount).describe('Most money of a run, in the currency of costPerMillionTokens.'),
    costPerMillionTokens: optional(amount).describe('Most that a million tokens cost on any route.'),
  })
  .refine(({ cost, costPerMillionTokens }) => cost === undefined || costPerMillionTokens !== undefined, {
    path: ['cost'],
    message: 'needs a price: add costPerMillionTokens',
  });

const convergence = z.strictObject({
  withinSeconds: limit(5).describe('How soon after a change every node must show it.'),
  inProduction: z
    .boolean()
    .default(false)
    .describe('True: changes may be tried although the name of the environment means production (prod, prd, live).'),
});

const route = z.strictObject({
  id: id.describe('The name of the route in tests and findings.'),
  model: model.describe('In either grammar: autoselect:ID or autoselect/ID, PROVIDER/MODEL, user-provider:ID ...'),
  identities: z.array(id).min(1, 'is missing: which identity calls this route?').describe('Ids of the identities whose apps call it.'),
  expect: expectation.prefault({}).describe('What the response must be like.'),
  timeoutMs: optional(positive).describe('How long to wait for one chat of this route. Default: 60000.'),
  forceStream: optional(z.boolean()).describe(
    'true: send the stream of expect.streaming even if it may put an Ollama provider into cooldown on all nodes.',
  ),
});

/** The loader of specs validates it. The JSON Schema gets the definition from that loader too. */
const specInPlace = z.looseObject({}).meta({ allOf: [{ $ref: '#/definitions/spec' }] });

const consistencyItem = z.strictObject({
  id: id.describe('The name of the item in tests and findings.'),
  request: request.describe('GET /path; {username} is filled in from the identity.'),
  as: optional(id).describe('Identity whose token is sent; default: none.'),
  project: optional(projection).describe('JMESPath; default: the whole body.'),
  expect: z
    .enum(['agree', 'equal', 'rows'])
    .default('agree')
    .describe('agree: all nodes return the same. equal: each returns value. rows: each returns what sql selects.'),
  value: optional(z.json()).describe('The value for expect: equal.'),
  sql: optional(query).describe('The SELECT statement for expect: rows.'),
});

/**
 * The form of a cluster file; its output is a `Cluster`. Leaves look up what they name outside the file while they are parsed,
 * so that a missing variable is found in the same go as a misspelt key.
 */
export function clusterSchema(sources: ValueSources) {
  const { token, tokenIfSet, password, httpUrl, httpUrlIfSet, storeUrl, path, proxy } = outsideLeaves(sources);
  const tls = z.strictObject({
    ca: optional(path).describe('A PEM file with the authorities to trust, relative to this file.'),
    serverName: optional(text).describe('The name that the certificate must have. Default: the host of the address.'),
    cert: optional(path).describe('A PEM file with the client certificate.'),
    key: optional(path).describe('A PEM file with the key of the client certificate.'),
  });
  const identity = z.strictObject({
    id: id.describe('The name by which routes and specs refer to this identity. Default: its username.'),
    kind: z.enum(['global', 'user']).describe("global: listed in the nodes' configuration. user: a row of the shared database."),
    username: optional(text).describe('Of a user identity: as in the database, to the letter.'),
    scope: optional(z.enum(['api', 'mcp', 'both'])).describe('The scope that the token should have.'),
    role: optional(z.enum(['user', 'admin'])).describe('The role of the user. Only an admin can call global routes.'),
    harness: optional(z.boolean()).describe('True on the one identity made for this tool.'),
    token,
  });
  const identityOrAccount = z.strictObject({
    ...identity.shape,
    kind: z
      .enum(['global', 'user', 'dashboard'])
      .describe("global: listed in the nodes' configuration. user: a row of the shared database. dashboard: an account of the dashboard."),
    token: optional(token).describe('Of a global or user identity.'),
    password: optional(password).describe('Of a dashboard identity.'),
  });
  const mysqlUrl = (key: string) => storeUrl(['mysql:', 'mariadb:'], `mysql.${key}`);
  return z.strictObject({
    name: id.describe('What the cluster is called in reports.'),
    environment: id.default('production').describe('The name of the environment. Names with prod, prd or live mean production.'),
    contract: z.enum(['auto', 'aisbf-0.99', 'playbook']).default('auto').describe('What a node promises; auto: detected.'),
    release: optional(z.string().regex(/^\d+\.\d+\.\d+$/, "must be a release such as '0.99.87'")).describe(
      'The release of AISBF whose known defects apply. Default: detected.',
    ),
    authentication: optional(z.boolean()).describe(
      'false: auth.enabled is false on every node, on purpose. A node that requires a token is then a finding. Default: true.',
    ),
    entry: optional(
      z.strictObject({
        url: httpUrl.describe('The address of the balancer.'),
        stickySessions: optional(z.boolean()).describe(
          "true: the balancer keeps a dashboard session on the node that created it, so nodes need not accept each other's sessions.",
        ),
        upstreamHeader: optional(headerName).describe('The response header in which the balancer names the node.'),
        maxBodyBytes: optional(z.int().min(1024).max(LARGEST_BODY)).describe(
          'The largest request body that clients may send. One request of that size is sent, which no provider gets.',
        ),
        host: optional(text).describe('The Host header to send in place of the host of the address.'),
        tls: optional(tls).describe('TLS settings for this address.'),
      }),
    ).describe('The load balancer in front of the nodes.'),
    nodes: z
      .array(
        z.strictObject({
          id: id.describe('The name of the node in tests and findings.'),
          url: httpUrl.describe('The address of the node.'),
          host: optional(text).describe('The Host header to send in place of the host of the address.'),
          tls: optional(tls).describe('TLS settings for this address.'),
          drain: optional(z.strictObject(reprieve)).describe('Declared to be drained: not probed, its absence is no finding.'),
          standby: optional(z.boolean()).describe(
            'true: the balancer may send it nothing for now (backup, canary, blue and green, another region). false: it has to.',
          ),
          workers: optional(positive).describe('How many processes serve this address, as set by WEB_CONCURRENCY or uvicorn --workers.'),
          mysqlHost: optional(text).describe('The client host under which MySQL sees this node.'),
          upstream: optional(text).describe("The node's name in the balancer's header, if it is neither its id nor its host:port."),
        }),
      )
      .min(1, 'list at least one node')
      .describe('The nodes, each by an address that bypasses the balancer.'),
    identities: z.array(identityOrAccount).default([]).describe('The tokens and dashboard accounts that requests are sent with.'),
    mysql: optional(
      z.strictObject({
        url: mysqlUrl('url').describe(
          'The address, with an account that only reads: mysql://USER:PASSWORD@HOST/DATABASE. The password is a variable.',
        ),
        writeUrl: optional(mysqlUrl('writeUrl')).describe('The address, with an account that may write the canary row.'),
        nodesAccount: optional(mysqlUrl('nodesAccount')).describe("The address, with an account that has the nodes' own grants."),
        responseCache: optional(z.boolean()).describe(
          'true: the nodes keep their response cache in MySQL. It is not tested there, and a response in the declared Redis is a finding.',
        ),
        tls: optional(tls).describe('Turns TLS on for all three accounts.'),
      }),
    ).describe('The database that all nodes share.'),
    redis: optional(
      z.strictObject({
        url: storeUrl(['redis:', 'rediss:'], 'redis.url').describe(
          'The address: redis://, or rediss:// for TLS. The password is a variable.',
        ),
        tls: optional(tls).describe('TLS settings for this address.'),
        cachePrefix: text.default(DEFAULT_CACHE_PREFIX).describe('The prefix that the nodes should give their cache keys.'),
        responsePrefix: text.default(DEFAULT_RESPONSE_PREFIX).describe('The prefix that the nodes should give cached responses.'),
        responseCache: optional(z.boolean()).describe(
          'true: the nodes keep their response cache there. false: it is off, or in memory, and not tested.',
        ),
        maxTtlSeconds: positive.default(86_400).describe('The longest acceptable life of a cached response.'),
      }),
    ).describe('The cache that all nodes share.'),
    proxy: optional(proxy),
    neighbours: z
      .array(
        z.strictObject({
          name: id.describe('The name of that environment.'),
          cachePrefix: optional(text).describe('The prefix of its cache keys.'),
          responsePrefix: optional(text).describe('The prefix of its cached responses.'),
          probe: optional(
            z.strictObject({
              url: httpUrl.describe('The address of one of its nodes.'),
              tls: optional(tls).describe('TLS settings for this address.'),
              identity: identity.describe('An identity of that environment.'),
              model: model.describe('A model that this identity can call there.'),
            }),
          ).describe('How to send a chat through that environment, to see where it caches.'),
        }),
      )
      .default([])
      .describe('Other environments on the same MySQL or Redis.'),
    rateLimit: optional(
      z.strictObject({
        requests: positive.describe('Most requests of one token in a window.'),
        windowSeconds: positive.default(60).describe('The length of the window.'),
        counted: z.enum(['node', 'cluster']).describe('node: each node counts for itself. cluster: all count together.'),
        identity: identity.describe('Used for nothing else: its limit is spent.'),
      }),
    ).describe('The rate limit that the nodes should apply to a client.'),
    routes: z.array(route).default([]).describe('The routes that your applications call. Each is tested on every node.'),
    consistency: z.array(consistencyItem).default([]).describe('Responses that all nodes must return alike.'),
    specs: optional(z.union([text, z.array(z.union([text, specInPlace]))])).describe(
      'Folders, files and globs of spec files, relative to this file, or specs in place. "!PATH" excludes files.',
    ),
    limits: limits.prefault({}).describe('Time-outs, concurrency and sizes of a run.'),
    allow: z
      .array(z.enum(['mutates', 'spends', 'harm']))
      .default([])
      .describe(
        'Permissions beyond reading. spends: completions. mutates: changes as the test user. harm: repeated calls to a failing provider.',
      ),
    require: optional(z.array(id)).describe('Ids of checks that must have a result. Default: all that the permissions allow.'),
    budget: optional(budget).describe('The most that one run may send and spend.'),
    convergence: optional(convergence).describe('How soon changes must show, and whether they may be made here.'),
    notify: optional(notifySchema({ token: tokenIfSet, httpUrl: httpUrlIfSet })),
    waivers: z
      .array(
        z.strictObject({
          finding: id.describe('The id of the finding.'),
          culprits: z.array(id).describe('Its suspects. All of them must match.'),
          ...reprieve,
        }),
      )
      .default([])
      .describe('Findings that are tolerated until a date.'),
    acceptedDifferences: optional(acceptedDifferencesSchema).describe(
      'Differences to the reference cluster that do not fail gate --against. The gate prints each entry.',
    ),
  });
}

export type ClusterSchema = ReturnType<typeof clusterSchema>;

/** The form alone, for the JSON Schema that editors read: nothing is looked up. */
export const clusterFileSchema = (): ClusterSchema => clusterSchema({ env: {}, folder: '.', readFile: () => '' });
