import type { Cluster, ConsistencyItem } from '../../cluster-file/cluster.js';
import type { ClusterSource } from '../../cluster-file/declaring-file.js';
import { NOBODY, type ShortForm } from '../../model/spec.js';
import { pathOfItem, whyStatementIsNotSent } from '../consistency-items.js';
import { consistencySpecName, routeSpecName } from '../short-forms.js';
import { warnOfChangedNumbers, warnOfCutTexts } from './as-typed.js';
import { checkVariables, type VariableScope } from './check-variables.js';
import { readIdentities } from './cluster-names.js';
import { Field } from './field.js';
import { checkExpression } from './read-matcher.js';
import { reportProblems, SpecSource, type Warn } from './spec-source.js';

/** @param expectations the map whose keys state what the item expects. A failure points at the position of one of these keys. */
function shortFormOf(name: string, item: Field, expectations: Field): ShortForm {
  const keys = Object.fromEntries(expectations.keys.map((key) => [key, expectations.get(key).location]));
  return { name, file: item.source.file, at: item.location, tags: [], severity: 'error', keys };
}

/** Holds an item to the rules of a spec. Mistakes and warnings are reported on its fields. */
function checkItem(field: Field, item: ConsistencyItem, cluster: Cluster): void {
  const identities = item.as === undefined ? [NOBODY] : readIdentities(field.get('as'), cluster);
  const scope: VariableScope = { cluster, identities, captured: new Set(), allCaptures: new Set(), eachNames: [] };
  const [project, value, sql] = [field.get('project'), field.get('value'), field.get('sql')];
  const request = field.get('request').withText(pathOfItem(item));
  if (item.request.includes('{username}')) checkVariables(request.withText('{{username}}'), scope);
  // Released versions took all other braces as text, so an unknown variable stays text and is only a warning.
  const { errors, warnings } = field.source;
  const errorCount = errors.length;
  for (const one of [request, project, value, sql]) checkVariables(one, scope);
  warnings.push(...errors.splice(errorCount));
  if (item.project !== undefined) checkExpression(item.project, (message) => project.fail(message));
  const whyNotSent = whyStatementIsNotSent(item);
  if (whyNotSent !== undefined) sql.warn(whyNotSent);
  for (const one of [value, sql]) warnOfCutTexts(one);
  warnOfChangedNumbers(value);
}

/** @throws {ClusterFileError} with the mistakes of all `consistency` items */
export function readShortForms(source: ClusterSource, cluster: Cluster, warn?: Warn): readonly ShortForm[] {
  const { routes, consistency } = cluster;
  const root = new Field(new SpecSource(source), [], source.yaml.value);
  const shortForms = [
    ...routes.map(({ id, model }, index) => {
      // A lab's copy may lack some routes of the file, but it keeps their order.
      const isSame = (item: Field): boolean => (item.get('id').value ?? id) === id && (item.get('model').value ?? item.value) === model;
      const route = root.get('routes').items.slice(index).find(isSame) ?? root.get('routes').get(index);
      return shortFormOf(routeSpecName(id), route, route.get('expect'));
    }),
    ...consistency.map((item, index) => {
      const field = root.get('consistency').get(index);
      checkItem(field, item, cluster);
      const warnings = root.source.unclear.splice(0);
      return { ...shortFormOf(consistencySpecName(item.id), field, field), ...(warnings.length > 0 && { warnings }) };
    }),
  ];
  reportProblems([root.source], source.file, warn);
  return shortForms;
}
