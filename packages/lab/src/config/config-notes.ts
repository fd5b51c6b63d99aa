import type { WrittenFiles } from './file-schemas.js';
import { lacksKey } from './lab-copy.js';

const noteOn = (text: string, items: readonly string[]): readonly string[] => (items.length === 0 ? [] : [`${text}: ${items.join(', ')}.`]);

function otherStores({ settings }: WrittenFiles): readonly string[] {
  if (settings === undefined) return [];
  return [
    ...(settings.database?.type === 'mysql' ? [] : ['database']),
    ...(settings.cache?.type === 'redis' ? [] : ['cache']),
    ...(settings.response_cache?.backend === 'redis' ? [] : ['response_cache']),
  ];
}

/** Says where the lab departs from a team's files, and which of their providers cannot work. */
export function configNotes(files: WrittenFiles): readonly string[] {
  const providers = Object.entries(files.providers).map(([id, provider]) => ({ ...provider, id }));
  const keyless = providers.filter((provider) => lacksKey(provider, files)).map(({ id }) => id);
  const missing = [...(files.rotations ? [] : ['rotations.json']), ...(files.autoselects ? [] : ['autoselect.json'])];
  return [
    ...noteOn('These providers require a key and have none, so they have none in the lab', keyless),
    ...noteOn('Missing, so without routes', missing),
    ...noteOn("The lab's MySQL and Redis replace other kinds of store in aisbf.json", otherStores(files)),
    ...(files.settings !== undefined && files.settings.auth?.enabled !== true ? ['aisbf.json does not enable authentication.'] : []),
  ];
}
