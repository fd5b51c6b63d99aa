/** Labs of teams whose files share no name with the default lab. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import type { LabOptions } from '../../packages/lab/src/model/lab-options.js';
import { planLabFor } from '../../packages/lab/src/team-files/cluster-file/user-lab.js';

export interface Team {
  /** The content of AISBF's files, by their names without `.json`. */
  readonly files: Readonly<Record<string, object>>;
  readonly nodes: number;
  /** The keys of the cluster file besides `name` and `nodes`. Without them, the lab is that of `--config` alone. */
  readonly cluster?: object;
}

export const provider = (id: string, fields: object = {}) => ({
  [id]: {
    id,
    name: id,
    type: 'kilo',
    endpoint: `https://${id.replace('_', '-')}.invalid/v1`,
    api_key_required: true,
    api_key: 'set-on-deploy',
    models: [{ name: `${id}-model` }],
    ...fields,
  },
});

export const rotation = (id: string, weights: Readonly<Record<string, number>>) => ({
  [id]: {
    model_name: id,
    providers: Object.entries(weights).map(([member, weight]) => ({ provider_id: member, models: [{ name: `${member}-model`, weight }] })),
  },
});

const token = (variable: string): string => `\${${variable}}`;
const user = (id: string, fields: object = {}) => ({ id, kind: 'user', username: id, token: token(id.toUpperCase()), ...fields });
const BACKEND = { id: 'backend', kind: 'global', token: token('BACKEND') };
const AUTH = { enabled: true, tokens: ['set-on-deploy'] };

export const TEAMS = {
  /** This team has everything that faults need. The first provider and rotation never work, and two providers share a server. */
  shop: {
    nodes: 3,
    files: {
      providers: {
        providers: {
          ...provider('legacy', { type: 'openai' }),
          ...provider('main_eu', { default_max_tokens: 256 }),
          ...provider('main_small', { endpoint: 'https://main-eu.invalid/v1' }),
          ...provider('spare'),
        },
      },
      rotations: {
        rotations: {
          ...rotation('archive', { legacy: 1 }),
          ...rotation('support', { main_eu: 10, main_small: 5 }),
          ...rotation('general', { main_eu: 1, spare: 1 }),
        },
      },
      autoselect: {
        chat: {
          model_name: 'chat',
          description: 'Chat',
          selection_model: 'spare/spare-model',
          fallback: 'general',
          available_models: [{ model_id: 'general', description: 'Any question' }],
        },
      },
      aisbf: {
        auth: AUTH,
        database: { type: 'mysql' },
        cache: { type: 'redis', redis_key_prefix: 'shop:' },
        response_cache: { enabled: true, backend: 'redis', ttl: 60, redis_key_prefix: 'aisbf:response:shop:' },
      },
    },
    cluster: {
      identities: [user('robot', { scope: 'mcp' }), user('maria', { username: '7maria' }), user('tester', { harness: true }), BACKEND],
      mysql: { url: token('MYSQL_URL') },
      redis: { url: token('REDIS_URL') },
      routes: [
        { id: 'assistant', model: 'autoselect/chat', identities: ['backend'] },
        { id: 'tickets', model: 'rotation/support', identities: ['backend'] },
        { id: 'notes', model: 'user-provider/desk', identities: ['maria'] },
      ],
    },
  },
  /** This team has one node, one provider, no rotation, no autoselect and only a global token. */
  solo: {
    nodes: 1,
    files: { providers: { providers: provider('only') } },
    cluster: { identities: [BACKEND], routes: [{ id: 'answers', model: 'only/only-model' }] },
  },
  /** This team has no cluster file, no authentication and no response cache. Its only rotation has one member, which cannot stream. */
  open: {
    nodes: 2,
    files: {
      providers: { providers: provider('local', { type: 'ollama', endpoint: 'http://local.invalid:11434' }) },
      rotations: { rotations: rotation('house', { local: 1 }) },
      aisbf: { auth: { enabled: false } },
    },
  },
} as const satisfies Readonly<Record<string, Team>>;

/** Writes a team's files into an empty folder, and returns the options of its lab. */
export async function teamLabOptions({ files, nodes, cluster }: Team, folder: string): Promise<LabOptions> {
  const config = join(folder, 'aisbf');
  mkdirSync(config, { recursive: true });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(config, `${name}.json`), JSON.stringify(content));
  if (cluster === undefined) return { nodes, config };
  const path = join(folder, 'aisbf-check.yaml');
  const declaredNodes = Array.from({ length: nodes }, (_, index) => ({ id: `web${index + 1}`, url: `http://web${index + 1}.invalid` }));
  writeFileSync(path, JSON.stringify({ name: 'team', nodes: declaredNodes, ...cluster }));
  return planLabFor((await loadClusterWithoutSecrets(path)).cluster, config).options;
}
