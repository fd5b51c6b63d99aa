import { pick } from 'es-toolkit';
import { parse } from 'yaml';
import { z } from 'zod';
import type { FaultId } from '../../packages/lab/src/faults/fault-id.js';

const at = (targets: readonly string[], ids: readonly FaultId[]): readonly string[] =>
  ids.flatMap((id) => targets.map((target) => `${id}:${target}`));

const OF_CLUSTER: readonly FaultId[] = [
  'firewall-rejects-everyone',
  'nothing-answers',
  'all-nodes-fell-back',
  'mysql-down',
  'mysql-hangs',
  'nodes-account-rejected',
  'mysql-connection-limit',
  'redis-down',
];

/** The faults of a native lab that a plain chat of admin can meet on its way to a node, as `ID:TARGET`. */
export const FAULTS: readonly string[] = [
  ...at(
    ['aisbf-1', 'aisbf-3'],
    [
      'node-errors',
      'node-down',
      'node-hangs',
      'node-flaps',
      'node-of-staging',
      'node-certificate-expired',
      'node-drops-authorization',
      'node-rejects-posts',
      'node-on-sqlite',
      'node-fell-back-to-sqlite',
      'node-worker-on-sqlite',
      'node-on-other-database',
      'node-lacks-rotation',
      'node-rate-limits',
    ],
  ),
  ...at(['aisbf-1/alpha', 'aisbf-3/alpha'], ['node-cannot-reach-provider', 'node-disabled-provider']),
  ...at(['admin'], ['token-scope-mcp', 'username-differs', 'user-role-differs', 'token-inactive', 'tier-blocks-user']),
  ...at(['alpha'], ['provider-down', 'provider-rate-limits', 'provider-garbles']),
  ...at(['support-private'], ['route-missing']),
  ...OF_CLUSTER,
];

const MODEL = 'rotation:support-private-rotation';
const SPEC = { specs: [{ name: 'the bot responds', as: 'admin', chat: { model: MODEL, prompt: 'ping' } }], require: ['specs'] };
const ROUTE = { routes: [{ id: 'support-private', model: MODEL, identities: ['admin'] }] };

export interface SmallFile {
  readonly name: string;
  readonly identities: readonly string[];
  readonly keys: object;
  /** This file only serves as a control: it declares as a route what the named file calls in a spec. */
  readonly controlFor?: string;
}

export const FILES: readonly SmallFile[] = [
  { name: 'readme', identities: ['admin'], keys: SPEC },
  { name: 'readme-route', identities: ['admin'], keys: ROUTE, controlFor: 'readme' },
  { name: 'two-tokens', identities: ['ops', 'admin'], keys: SPEC },
  { name: 'two-tokens-route', identities: ['ops', 'admin'], keys: ROUTE, controlFor: 'two-tokens' },
  { name: 'playbook', identities: ['admin'], keys: { routes: ['autoselect:chat-default', MODEL, 'autoselect:coding-default'] } },
];

const items = z.array(z.looseObject({ id: z.string() }));
const labFile = z.looseObject({ nodes: items, identities: items });

/** Some faults change addresses or tokens, so a small file is cut from the lab's complete one. */
export function textOf({ identities, keys }: SmallFile, completeFile: string): string {
  const complete = labFile.parse(parse(completeFile));
  return JSON.stringify({
    ...pick(complete, ['nodes', 'tls']),
    identities: complete.identities
      .filter(({ id }) => identities.includes(id))
      .map((one) => pick(one, ['id', 'kind', 'username', 'token'])),
    allow: ['spends'],
    ...keys,
  });
}
