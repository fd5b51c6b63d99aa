import { mapRecordValues } from '../../faults/setup-edits.js';
import { providerJson } from '../../files/build-setup.js';
import type { NodeSetup } from '../../files/node-files.js';
import { providerOf } from '../../spec/spec.js';
import { changeDatabase, configureNodes } from '../changes.js';
import { nodesRespond } from '../proofs/responses.js';
import type { Site, Variation, VariationGroup } from '../variation.js';

const ROTATION = 'support-private-rotation';

/** Adds a provider that is a second account at `alpha`. Given a weight, it also joins the declared rotation. */
function withProvider(setup: NodeSetup, id: string, weight: number | undefined, { lab }: Site): NodeSetup {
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
 * Adds a provider and disables it with the row that AISBF's dashboard writes. Nodes copy that row to Redis when they first use the
 * provider, so the revert deletes that key too.
 */
function manuallyDisabledProvider(id: string, weight?: number): Pick<Variation, 'apply' | 'proof'> {
  return {
    async apply(site) {
      const { redis, spec } = site.lab;
      site.onRevert(() => redis.command('DEL', `${spec.environments.production.cachePrefix}aisbf:provider_manual_disabled:global:${id}`));
      await changeDatabase(
        site,
        `INSERT INTO provider_manual_disabled (user_id, provider_id) VALUES (NULL, '${id}')`,
        `DELETE FROM provider_manual_disabled WHERE provider_id = '${id}'`,
      );
      await configureNodes(site, (setup) => withProvider(setup, id, weight, site));
    },
    proof: nodesRespond({ path: '/api/v1/providers/health', status: 200, has: `"${id}":{"status":"unavailable"` }),
  };
}

/**
 * Healthy clusters with a provider that is disabled on purpose or unused. The diagnosis must report nothing. See ../variation.ts for the
 * fields.
 */
export const switchedOff: VariationGroup = {
  title: 'Disabled and unused providers',
  variations: [
    {
      id: 'preferred-member-off',
      title: "a rotation's preferred member was disabled by hand",
      ...manuallyDisabledProvider('former', 20),
    },
    { id: 'spare-member-off', title: "a rotation's last member was disabled by hand", ...manuallyDisabledProvider('spare', 1) },
    { id: 'unused-provider-off', title: 'a provider that no route uses is switched off', ...manuallyDisabledProvider('unused') },
    {
      id: 'unused-provider-without-key',
      title: 'a provider that no route uses has no API key',
      apply(site) {
        const sample = { ...providerJson({ ...providerOf(site.lab.spec, 'beta'), id: 'sample' }), api_key_required: true, api_key: '' };
        return configureNodes(site, (setup) => ({ ...setup, providers: { ...setup.providers, sample } }));
      },
      proof: nodesRespond({ path: '/api/v1/providers/health', status: 200, has: '"sample":{"status":"error"' }),
    },
  ],
};
