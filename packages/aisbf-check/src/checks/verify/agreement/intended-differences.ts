import { groupBy, isEqual, omit } from 'es-toolkit';
import stringify from 'fast-json-stable-stringify';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { SWITCHES } from '../../../engine/rotation-switches.js';
import type { ComparedTopic, DifferenceKey } from '../../../model/configuration-snapshot.js';
import { isJsonList, isJsonObject } from '../../../model/json-value.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Json } from '../../../model/test-result.js';
import type { AgreementItem } from './items.js';

type Setting = Pick<DifferenceKey, 'topic' | 'name' | 'field'> & { readonly value: string };

interface ValueOnNode {
  readonly node: string;
  readonly value: Json;
}

/** The value of a setting that is only a name in a list. */
const LISTED = 'listed';

const textOf = (value: Json = null): string => (typeof value === 'string' ? value : stringify(value));
const objectOf = (value: Json = null): Readonly<Record<string, Json>> => (isJsonObject(value) ? value : {});
const listOf = (value: Json = null): readonly Json[] => (isJsonList(value) ? value : []);

const namesIn = (topic: ComparedTopic, names: Json | undefined): readonly Setting[] =>
  listOf(names).map((name) => ({ topic, name: textOf(name), value: LISTED }));

type FieldsOf = (entry: Json) => readonly (readonly [field: string, value: Json | undefined])[];

const entriesIn = (topic: ComparedTopic, listing: Json, fieldsOf: FieldsOf): readonly Setting[] =>
  Object.entries(objectOf(listing)).flatMap(([name, entry]) => [
    { topic, name, value: LISTED },
    ...fieldsOf(entry).map(([field, value]) => ({ topic, name, field, value: textOf(value) })),
  ]);

const fieldsOfRotation: FieldsOf = (members) =>
  listOf(members)
    .map(objectOf)
    .map(({ provider, model, weight }) => [`${textOf(provider)}/${textOf(model)}`, weight]);

const fieldsOfAutoselect: FieldsOf = (autoselect) => {
  const { fallback, models } = objectOf(autoselect);
  return [['fallback', fallback], ...listOf(models).map((model) => [textOf(model), LISTED] as const)];
};

function settingsIn({ item, endpoint }: AgreementItem, value: Json): readonly Setting[] {
  if (item.id === SWITCHES)
    return Object.entries(objectOf(value)).map(([name, state]) => ({ topic: SWITCHES, name, value: textOf(state) }));
  switch (endpoint) {
    case 'root': {
      const { providers, rotations, autoselect } = objectOf(value);
      return [...namesIn('providers', providers), ...namesIn('rotations', rotations), ...namesIn('autoselects', autoselect)];
    }
    case 'providers':
      return entriesIn(endpoint, value, (provider) => Object.entries(objectOf(provider)));
    case 'rotations':
      return entriesIn(endpoint, value, fieldsOfRotation);
    case 'autoselects':
      return entriesIn(endpoint, value, fieldsOfAutoselect);
    case 'models':
      return namesIn(endpoint, value);
    case 'version':
      return [{ topic: 'release', value: textOf(value) }];
    default:
      return [];
  }
}

function differencesOf(item: AgreementItem, { node, value }: ValueOnNode, reference: Json): readonly DifferenceKey[] {
  const byKey = (listing: Json) => groupBy(settingsIn(item, listing), ({ topic, name, field }) => stringify([topic, name, field]));
  const [theirs, own] = [byKey(reference), byKey(value)];
  return Object.entries({ ...theirs, ...own }).flatMap(([key, [setting]]) => {
    // A rotation may have one member twice.
    const [from, to] = [theirs[key], own[key]].map((settings) => settings?.map((one) => one.value).join(', '));
    return setting === undefined || from === to ? [] : { node, ...omit(setting, ['value']), ...omitUndefined({ from, to }) };
  });
}

const isAccepted = ({ acceptedDifferences = [] }: Cluster, difference: DifferenceKey): boolean =>
  acceptedDifferences.some((accepted) => isEqual(omit(accepted, ['reason']), difference));

/** Returns the entries that `acceptedDifferences` lacks for this node to agree with the reference. */
export const entriesToAccept = (cluster: Cluster, item: AgreementItem, own: ValueOnNode, reference: Json): readonly DifferenceKey[] =>
  differencesOf(item, own, reference).filter((difference) => !isAccepted(cluster, difference));

/** A node whose differences from another node are all accepted is compared as if it had that node's value. */
export const withoutIntendedDifferences = (cluster: Cluster, item: AgreementItem, values: readonly ValueOnNode[]): readonly ValueOnNode[] =>
  values.map((own) => {
    if (!cluster.acceptedDifferences?.some(({ node }) => node === own.node)) return own;
    const reference = values.find(({ value }) => {
      const differences = differencesOf(item, own, value);
      return differences.length > 0 && differences.every((difference) => isAccepted(cluster, difference));
    });
    return { node: own.node, value: (reference ?? own).value };
  });
