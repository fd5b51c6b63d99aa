import type { Cluster } from '../../cluster-file/cluster.js';
import type { ClusterSource } from '../../cluster-file/declaring-file.js';
import type { ShortForm } from '../../model/spec.js';
import { consistencySpecName, routeSpecName } from '../short-forms.js';
import { Field } from './field.js';
import { SpecSource } from './spec-source.js';

/** @param expectations the map whose keys state what the item expects. A failure points at the position of one of these keys. */
function shortFormOf(name: string, item: Field, expectations: Field): ShortForm {
  const keys = Object.fromEntries(expectations.keys.map((key) => [key, expectations.get(key).location]));
  return { name, file: item.source.file, at: item.location, tags: [], severity: 'error', keys };
}

export function readShortForms(source: ClusterSource, { routes, consistency }: Cluster): readonly ShortForm[] {
  const root = new Field(new SpecSource(source), [], source.yaml.value);
  return [
    ...routes.map(({ id, model }, index) => {
      // A lab's copy may lack some routes of the file, but it keeps their order.
      const isSame = (item: Field): boolean => (item.get('id').value ?? id) === id && (item.get('model').value ?? item.value) === model;
      const route = root.get('routes').items.slice(index).find(isSame) ?? root.get('routes').get(index);
      return shortFormOf(routeSpecName(id), route, route.get('expect'));
    }),
    ...consistency.map(({ id }, index) => {
      const item = root.get('consistency').get(index);
      return shortFormOf(consistencySpecName(id), item, item);
    }),
  ];
}
