import { range } from 'es-toolkit';
import { mapRecordValues } from '../../faults/setup-edits.js';
import { changeDatabase, configureNodes } from '../changes.js';
import { sendAsApplication } from '../proofs/application.js';
import { nodesRespond } from '../proofs/responses.js';
import { databaseConfirms } from '../proofs/stores.js';
import type { Site, VariationGroup } from '../variation.js';

const sampleModel = (index: number) => ({
  name: `maker-${index % 40}/model-${index}`,
  description: `Model ${index} is a general model for chats, code and long documents. `.repeat(5),
  context_size: 131_072,
  pricing: { prompt: '0.0000025', completion: '0.00001' },
  supported_parameters: ['max_tokens', 'temperature', 'tools', 'tool_choice'],
});

/** Adds `count` models to the provider `beta` on every node. */
const addModels = (site: Site, count: number): Promise<void> =>
  configureNodes(site, (setup) => ({
    ...setup,
    providers: mapRecordValues(setup.providers, (provider) =>
      provider.id === 'beta' ? { ...provider, models: [...provider.models, ...range(count).map(sampleModel)] } : provider,
    ),
  }));

const withReversedKeys = <T>(record: Readonly<Record<string, T>>) => Object.fromEntries(Object.entries(record).reverse());

/**
 * Healthy clusters with a large or reordered configuration. The diagnosis must report nothing. Each proof checks for the minimum of its
 * range, so it holds for any chosen value. The fields are described in ../variation.ts.
 */
export const sizes: VariationGroup = {
  title: 'Large configurations',
  variations: [
    {
      id: 'many-models',
      title: 'nodes list the models of an aggregator, with descriptions and prices',
      ranges: { models: [400, 3000] },
      apply: (site) => addModels(site, site.drawn('models')),
      proof: nodesRespond({ path: '/api/v1/models', status: 200, has: 'model-399' }),
    },
    {
      id: 'ten-thousand-models',
      title: 'nodes list 10,000 models',
      unsteady: true,
      apply: (site) => addModels(site, 10_000),
      proof: nodesRespond({ path: '/api/v1/models', status: 200, has: 'model-9999' }),
    },
    {
      id: 'many-rotations',
      title: 'each team has a rotation that the cluster file does not name',
      ranges: { rotations: [20, 200] },
      apply(site) {
        const providers = ['alpha', 'gamma'].map((id) => ({ provider_id: id, models: [{ name: 'chat-model', weight: 1 }] }));
        const teams = range(site.drawn('rotations')).map((index) => [`team-${index}`, { model_name: `team-${index}`, providers }] as const);
        return configureNodes(site, (setup) => ({ ...setup, rotations: { ...setup.rotations, ...Object.fromEntries(teams) } }));
      },
      proof: nodesRespond({ path: '/', status: 200, has: 'team-19' }),
    },
    {
      id: 'many-users',
      title: 'the database has many other users, some disabled and some with revoked tokens',
      ranges: { users: [300, 5000] },
      apply(site) {
        const rows = range(site.drawn('users')).map((index) => `('customer-${index}', 'none', 'user', 'signup', ${index % 10 !== 0})`);
        return changeDatabase(
          site,
          `INSERT INTO users (username, password_hash, role, created_by, is_active) VALUES ${rows.join(', ')};
           INSERT INTO user_api_tokens (user_id, token, description, scope, is_active)
           SELECT id, UUID(), 'signup', 'api', id % 7 > 0 FROM users WHERE created_by = 'signup'`,
          "DELETE FROM user_api_tokens WHERE description = 'signup'; DELETE FROM users WHERE created_by = 'signup'",
        );
      },
      proof: databaseConfirms('SELECT COUNT(*) > 300 FROM aisbf_prod.users'),
    },
    {
      id: 'files-in-another-order',
      title: 'one node has the same providers and rotations in another order',
      apply: (site) =>
        configureNodes(site, (setup, index) =>
          index === 0 ? { ...setup, providers: withReversedKeys(setup.providers), rotations: withReversedKeys(setup.rotations) } : setup,
        ),
      proof: {
        text: '`GET /` differs between the nodes',
        async run({ lab }) {
          const texts = new Set(await Promise.all(lab.nodes.map(async (node) => (await sendAsApplication(node, '/')).text)));
          return { inForce: texts.size > 1, seen: [...texts].join('; ') };
        },
      },
    },
  ],
};
