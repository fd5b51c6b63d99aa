import { z } from 'zod';
import type { TeamFiles } from '../../generated-files/node-files.js';
import { pathNote } from './endpoint-paths.js';
import { addressesIn, isUsableAddress } from './lab-copy.js';
import { fieldsOf, itemsOf, type WrittenFiles } from './loader-rules.js';
import type { FieldPath } from './pydantic.js';
import { delegationKind } from './route-members.js';
import { storesIn } from './team-settings.js';

export const noteOn = (text: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [`${text}: ${items.join(', ')}.`];

function replacedStores(files: WrittenFiles, { settings }: TeamFiles): readonly string[] {
  if (files['aisbf.json'] === undefined) return [];
  const { mysql, redis } = storesIn(files['aisbf.json']);
  const isShared = {
    database: mysql.database.type === 'mysql' || 'type' in (settings?.stores?.database ?? {}),
    cache: redis.cache.type === 'redis' || 'type' in (settings?.stores?.cache ?? {}),
    response_cache:
      settings?.responseCache.enabled === false ||
      redis.response_cache.backend === 'redis' ||
      'backend' in (settings?.stores?.response_cache ?? {}),
  };
  return Object.entries(isShared).flatMap(([section, isKept]) => (isKept ? [] : [section]));
}

/** The loader does not look into a rotation's members, so a wrong weight shows only when a chat sorts them. */
function oddWeights(files: WrittenFiles): readonly string[] {
  const paths = Object.entries(fieldsOf(files['rotations.json']?.['rotations'])).flatMap(([id, rotation]) =>
    itemsOf(fieldsOf(rotation)['providers']).flatMap((member, index): readonly FieldPath[] => {
      const { provider_id, models, weight = 1 } = fieldsOf(member);
      const path = [id, 'providers', index];
      if (itemsOf(models).length === 0) return typeof weight === 'number' ? [] : [path];
      const inherited = delegationKind(String(provider_id)) === undefined ? undefined : weight;
      return itemsOf(models).flatMap((model, at) =>
        typeof (fieldsOf(model)['weight'] ?? inherited) === 'number' ? [] : [[...path, 'models', at]],
      );
    }),
  );
  return paths.map((path) => z.core.toDotPath(path));
}

/** Says where the lab departs from a team's files, and what in them is likely to fail a chat. */
export function configNotes(files: WrittenFiles, copy: TeamFiles): readonly string[] {
  const keyless = Object.entries(copy.providers).filter(([, { api_key_required, api_key }]) => api_key_required && !api_key?.trim());
  const malformed = Object.entries(copy.providers).filter(([, { api_key = '' }]) => /[^ -~]| $/.test(api_key));
  const unusable = addressesIn(files).filter((address) => !isUsableAddress(address));
  const missing = (['rotations.json', 'autoselect.json'] as const).filter((name) => files[name] === undefined);
  const { settings } = copy;
  return [
    ...noteOn(
      'These providers require a key and have none (if you add it on deployment, write any text as api_key)',
      keyless.map(([id]) => id),
    ),
    ...noteOn(
      'The key of these providers ends with white space or is not ASCII, which can fail every call',
      malformed.map(([id]) => id),
    ),
    ...noteOn(
      'The endpoint of these providers is not a URL, so they fail in the lab too',
      unusable.map(({ id }) => id),
    ),
    ...addressesIn(files).flatMap((address) => pathNote(address.id, address) ?? []),
    ...noteOn('In rotations.json, these members lack a numeric weight, which can fail every chat of the rotation', oddWeights(files)),
    ...noteOn('Not found, and treated as empty', missing),
    ...noteOn("The lab's MySQL and Redis replace other kinds of store in aisbf.json", replacedStores(files, copy)),
    ...(settings?.requiresToken === false ? ['aisbf.json does not enable authentication.'] : []),
    ...(settings?.requiresToken && settings.lacksTokens
      ? ['In aisbf.json, auth.tokens is not a list of tokens, so the nodes accept no global token.']
      : []),
  ];
}
