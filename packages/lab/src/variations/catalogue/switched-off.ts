import { mapRecordValues } from '../../faults/helpers/setup-edits.js';
import { providerJson } from '../../generated-files/build-setup.js';
import type { NodeSetup } from '../../generated-files/node-files.js';
import { providerOf } from '../../topology/spec.js';
import { changeDatabase, configureNodes } from '../changes.js';
import { nodesRespond } from '../proofs/responses.js';
import type { Variation, VariationContext, VariationGroup } from '../variation.js';

const ROTATION = 'support-private-rotation';
const HIGHEST_WEIGHT = 20;
const LOWEST_WEIGHT = 1;

function withProvider(setup: NodeSetup, id: string, weight: number | undefined, { lab }: VariationContext): NodeSetup {
  const provider = { ...providerOf(lab.spec, 'alpha'), id };
  const members = weight === undefined ? [] : [{ provider_id: id, models: [{ name: provider.model, weight }] }];
  return {
    ...setup,
    providers: { ...setup.providers, [id]: providerJson(provider) },
    rotations: mapRecordValues(setup.rotations, (rotation) =>
      rotation.model_name === ROTATION ? { ...rotation, providers: [...rotation.providers, ...members] } : rotation,
    ),
  };
}

/**
 * Adds a provider and disables it by inserting the same MySQL row as AISBF's dashboard. Nodes copy that row into a Redis key when they
 * first use the provider, so the revert also deletes the Redis key.
 */
function manuallyDisabledProvider(id: string, weight?: number): Pick<Variation, 'apply' | 'proof'> {
  return {
    async apply(context) {
      const { redis, spec } = context.lab;
      context.onRevert(() =>
        redis.command('DEL', `${spec.environments.production.cachePrefix}aisbf:provider_manual_disabled:global:${id}`),
      );
      await changeDatabase(
        context,
        `INSERT INTO provider_manual_disabled (user_id, provider_id) VALUES (NULL, '${id}')`,
        `DELETE FROM provider_manual_disabled WHERE provider_id = '${id}'`,
      );
      await configureNodes(context, (setup) => withProvider(setup, id, weight, context));
    },
    proof: nodesRespond({ path: '/api/v1/providers/health', status: 200, contains: `"${id}":{"status":"unavailable"` }),
  };
}

export const switchedOff: VariationGroup = {
  title: 'Disabled and unused providers',
  variations: [
    {
      id: 'preferred-member-off',
      title: "a rotation's preferred member was disabled by hand",
      ...manuallyDisabledProvider('former', HIGHEST_WEIGHT),
    },
    { id: 'spare-member-off', title: "a rotation's last member was disabled by hand", ...manuallyDisabledProvider('spare', LOWEST_WEIGHT) },
    { id: 'unused-provider-off', title: 'a provider that no route uses is switched off', ...manuallyDisabledProvider('unused') },
    {
      id: 'unused-provider-without-key',
      title: 'a provider that no route uses has no API key',
      apply(context) {
        const sample = { ...providerJson({ ...providerOf(context.lab.spec, 'beta'), id: 'sample' }), api_key_required: true, api_key: '' };
        return configureNodes(context, (setup) => ({ ...setup, providers: { ...setup.providers, sample } }));
      },
      proof: nodesRespond({ path: '/api/v1/providers/health', status: 200, contains: '"sample":{"status":"error"' }),
    },
  ],
};
