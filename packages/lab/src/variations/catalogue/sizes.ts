import { range } from 'es-toolkit';
import { mapRecordValues } from '../../faults/helpers/setup-edits.js';
import { changeDatabase, configureNodes } from '../changes.js';
import { sendAsApplication } from '../proofs/application.js';
import { nodesRespond } from '../proofs/responses.js';
import { databaseConfirms } from '../proofs/stores.js';
import type { VariationContext, VariationGroup } from '../variation.js';

const SAMPLE_MAKER_COUNT = 40;

/** Returns a model as an aggregator lists it, with a long description and prices. */
const sampleModel = (index: number) => ({
  name: `maker-${index % SAMPLE_MAKER_COUNT}/model-${index}`,
  description: `Model ${index} is a general model for chats, code and long documents. `.repeat(5),
  context_size: 131_072,
  pricing: { prompt: '0.0000025', completion: '0.00001' },
  supported_parameters: ['max_tokens', 'temperature', 'tools', 'tool_choice'],
});

const addModels = (context: VariationContext, count: number): Promise<void> =>
  configureNodes(context, (setup) => ({
    ...setup,
    providers: mapRecordValues(setup.providers, (provider) =>
      provider.id === 'beta' ? { ...provider, models: [...provider.models, ...range(count).map(sampleModel)] } : provider,
    ),
  }));

const withReversedKeys = <T>(record: Readonly<Record<string, T>>) => Object.fromEntries(Object.entries(record).reverse());

/** Proofs hold for the low end of each range: with at least 400 models, the listing contains `model-399`. */
export const sizes: VariationGroup = {
  title: 'Large configurations',
  variations: [
    {
      id: 'many-models',
      title: 'nodes list the models of an aggregator, with descriptions and prices',
      ranges: { models: [400, 3000] },
      apply: (context) => addModels(context, context.chosenValue('models')),
      proof: nodesRespond({ path: '/api/v1/models', status: 200, contains: 'model-399' }),
    },
    {
      id: 'ten-thousand-models',
      title: 'nodes list 10,000 models',
      apply: (context) => addModels(context, 10_000),
      proof: nodesRespond({ path: '/api/v1/models', status: 200, contains: 'model-9999' }),
    },
    {
      id: 'many-rotations',
      title: 'each team has a rotation that the cluster file does not name',
      ranges: { rotations: [20, 200] },
      apply(context) {
        const providers = ['alpha', 'gamma'].map((id) => ({ provider_id: id, models: [{ name: 'chat-model', weight: 1 }] }));
        const teams = range(context.chosenValue('rotations')).map(
          (index) => [`team-${index}`, { model_name: `team-${index}`, providers }] as const,
        );
        return configureNodes(context, (setup) => ({ ...setup, rotations: { ...setup.rotations, ...Object.fromEntries(teams) } }));
      },
      proof: nodesRespond({ path: '/', status: 200, contains: 'team-19' }),
    },
    {
      id: 'many-users',
      title: 'the database has many other users, some disabled and some with revoked tokens',
      ranges: { users: [300, 5000] },
      apply(context) {
        // Every 10th user is disabled, and every 7th token is revoked.
        const rows = range(context.chosenValue('users')).map(
          (index) => `('customer-${index}', 'none', 'user', 'signup', ${index % 10 !== 0})`,
        );
        return changeDatabase(
          context,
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
      apply: (context) =>
        configureNodes(context, (setup, index) =>
          index === 0 ? { ...setup, providers: withReversedKeys(setup.providers), rotations: withReversedKeys(setup.rotations) } : setup,
        ),
      proof: {
        async run({ lab }) {
          const replies = await Promise.all(lab.nodes.map((node) => sendAsApplication(node, '/')));
          const texts = new Set(replies.map(({ text }) => text));
          return { inForce: texts.size > 1, seen: [...texts].join('; ') };
        },
      },
    },
  ],
};
