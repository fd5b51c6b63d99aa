import { stored } from './records.js';

/**
 * The labs that recorded the corpus gave their components random names, so that no diagnosis can rely on a name. This table has the random
 * names that tests need, by the lab's usual name (see `docs/reference/faults.md`). Each lab drew its own, so there may be several.
 */
const RANDOM_NAMES: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    'aisbf-1': ['lokiguha', 'lokilozo', 'lodiceha', 'lodihawe', 'zovabawe'],
    'aisbf-2': ['guwebalo', 'wenajece'],
    'aisbf-3': ['xilokimu', 'lodibadi', 'kizojemu'],
    // No record shows the usual names of these nodes, so they are named after their role.
    'healthy-node': ['tuzofowe', 'bahahape'],
    'restarting-node': ['zotujegu'],
    ops: ['gukifowe', 'riperiso'],
    admin: ['xivakifo', 'kirihava'],
    alice: ['lofodilo', 'vakirizo'],
    bob: ['basolope', 'hanaguso', 'bajevaki'],
    probe: ['dipemuva', 'celoxidi'],
    'username-of-alice': ['zogumugu'],
    'username-of-bob': ['hasovape'],
    'username-of-probe': ['bakinaha'],
    'chat-default': ['dirizotu'],
    'support-private': ['cekixixi', 'nakisona'],
    'direct-alpha': ['diriwetu'],
    'direct-beta': ['hacecece', 'muwemutu'],
    'direct-gamma': ['lorifope'],
    'alice-own': ['sovajewe'],
    'bob-own': ['jehazozo'],
  }),
);

/** Matches a whole name with its hyphens, such as `aisbf-3`. */
const NAME = /[\w-]+/g;

/**
 * Replaces the lab's usual names in a text with those that a stored record uses. For a record with the usual names, it changes nothing.
 * @example `namedIn('node-down@aisbf-2', 'aisbf-2/-/-/-/steady')` is `'guwebalo/-/-/-/steady'`.
 */
export function namedIn(record: string, text: string): string {
  const { nodes, identities, routes } = stored(record).started.cluster;
  const ids = [...nodes, ...identities, ...routes].map(({ id }) => id);
  const namesInRecord = new Set([...ids, ...identities.map(({ username }) => username)]);
  const isInRecord = (name: string): boolean => namesInRecord.has(name);
  return text.replaceAll(NAME, (usual) => RANDOM_NAMES.get(usual)?.find(isInRecord) ?? usual);
}

const USUAL_NAMES = new Map([...RANDOM_NAMES].flatMap(([usual, names]) => names.map((name) => [name, usual] as const)));

/** Replaces the random names in a text with the lab's usual ones. */
export const withUsualNames = (text: string): string => text.replaceAll(NAME, (name) => USUAL_NAMES.get(name) ?? name);
