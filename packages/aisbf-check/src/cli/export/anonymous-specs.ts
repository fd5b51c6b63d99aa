import { mapValues, omit } from 'es-toolkit';
import type { Cluster, ConsistencyItem, Waiver } from '../../cluster-file/cluster.js';
import { withoutRoute } from '../../diagnose/specs/equal-requests.js';
import { modelOfAction } from '../../diagnose/specs/spec-route.js';
import type { Action, ShortForm, SourceLocation, Spec, SpecStep, SpecWarning } from '../../model/spec.js';
import { CONSISTENCY_ITEM_FIELDS, SPEC_FIELDS, SPEC_STEP_FIELDS } from '../../privacy/fields/cluster.js';
import { forExport } from '../../privacy/fields/rules.js';
import { pathOfItem } from '../../specs/consistency-items.js';
import { checksByShortForm } from '../../specs/short-forms.js';
import { type Alias, type Aliases, REMOVED } from './aliases.js';
import { anonymousPath } from './spec-requests.js';

/** A position in a spec file holds the text of its line. */
const withoutText = ({ line, column }: SourceLocation): SourceLocation => ({ line, column, text: '' });

export const withoutMessage = (warning: SpecWarning): SpecWarning => ({ ...warning, message: REMOVED });

/**
 * A chat keeps only its model, and any other request becomes `GET /`. Steps that send and expect the same get the same alias, even if they
 * call different routes, so that the diagnosis can still compare those routes.
 * @example The first step, if it is a chat with `alpha/m`, becomes `{ kind: 'chat', model: 'alpha/m', fields: { step: 'step-1' } }`.
 */
function anonymousAction({ action, expect }: SpecStep, alias: Aliases): Action {
  const expectations = expect.map((assertion) => omit(assertion, ['at']));
  const step = alias.step(JSON.stringify([withoutRoute(action), expectations]));
  if (action.kind === 'chat') return { kind: 'chat', model: action.model, fields: { step } };
  // A spec that only reads a store has one test, and not one for each node.
  if (action.kind === 'sql') return { kind: 'sql', statement: `SELECT '${step}'` };
  if (action.kind === 'redis') return { kind: 'redis', command: action.command, key: step };
  const model = modelOfAction(action);
  if (model !== undefined)
    return { kind: 'request', method: 'POST', path: '/api/v1/chat/completions', body: { kind: 'json', value: { model, step } } };
  return { kind: 'request', method: 'GET', path: '/', query: { step } };
}

/** The diagnosis of a chat depends on what it expects of the node, such as a refusal or a certain provider. */
function expectationsOfNode({ action, expect }: SpecStep): SpecStep['expect'] {
  if (modelOfAction(action) === undefined) return [];
  const withoutTexts = expect.filter(({ kind }) => ['status', 'refused', 'servedBy', 'answeredBy'].includes(kind));
  return withoutTexts.map((assertion) => ({ ...assertion, at: withoutText(assertion.at) }));
}

function anonymousStep(step: SpecStep, alias: Aliases): SpecStep {
  return forExport(step, SPEC_STEP_FIELDS, {
    action: anonymousAction(step, alias),
    expect: expectationsOfNode(step),
    captures: [],
    at: withoutText(step.at),
  });
}

function anonymousSpec(spec: Spec, alias: Aliases): Spec {
  return forExport(spec, SPEC_FIELDS, {
    name: alias.spec(spec.name),
    file: alias.file(spec.file),
    at: withoutText(spec.at),
    steps: spec.steps.map((step) => anonymousStep(step, alias)),
    cleanup: spec.cleanup.map((step) => anonymousStep(step, alias)),
    tags: [],
    skip: spec.skip === undefined ? undefined : REMOVED,
    warnings: spec.warnings?.map(withoutMessage),
  });
}

function anonymousItem(item: ConsistencyItem, ids: ReadonlySet<string>, alias: Aliases): ConsistencyItem {
  return forExport(item, CONSISTENCY_ITEM_FIELDS, {
    request: `GET ${anonymousPath(pathOfItem(item), ids)}`,
    project: item.project && REMOVED,
    value: item.value === undefined ? undefined : alias.value(JSON.stringify(item.value)),
    sql: item.sql && REMOVED,
  });
}

const anonymousShortForm = ({ name, severity, file, at, keys, warnings }: ShortForm, alias: Aliases): ShortForm => ({
  name,
  severity,
  file: alias.file(file),
  at: withoutText(at),
  keys: mapValues(keys, withoutText),
  tags: [],
  ...(warnings && { warnings: warnings.map(withoutMessage) }),
});

/** The name of a short form, such as `route chat`, holds only an id. Any other name is private, even if its spec no longer exists. */
export const specAliasIn =
  (cluster: Cluster, alias: Aliases): Alias =>
  (name) =>
    checksByShortForm(cluster).has(name) ? name : alias.spec(name);

/** Every suspect of these findings is a spec. */
const FINDINGS_ABOUT_SPECS = ['spec-fails', 'spec-unclear'];
/** A waiver may name the spec `refund` as `spec:refund`. */
const SPEC_PREFIX = /^spec:/;

/** A waiver tolerates a finding with certain suspects (`culprits`). It must name specs by their aliases, or it would no longer apply. */
function anonymousWaiver(waiver: Waiver, cluster: Cluster, alias: Aliases): Waiver {
  const specAlias = specAliasIn(cluster, alias);
  const anonymousSuspect = (suspect: string): string => {
    const isMarkedAsSpec = FINDINGS_ABOUT_SPECS.includes(waiver.finding) || SPEC_PREFIX.test(suspect);
    const isSpec = isMarkedAsSpec || cluster.specs?.some(({ name }) => name === suspect);
    return isSpec ? specAlias(suspect.replace(SPEC_PREFIX, '')) : suspect;
  };
  return {
    ...waiver,
    ...(waiver.specs && { specs: waiver.specs.map(specAlias) }),
    ...(waiver.expectations && { expectations: waiver.expectations.map(alias.value) }),
    culprits: waiver.culprits.map(anonymousSuspect),
  };
}

/**
 * Returns the cluster without any text that the authors of its specs and `consistency` items wrote.
 * @example The spec `refund` in `specs/app.yaml` becomes `spec-1` in `file-1`. It keeps its identities, targets and line numbers.
 */
export function withAnonymousSpecs(cluster: Cluster, ids: ReadonlySet<string>, alias: Aliases): Cluster {
  const { specs, shortForms, consistency, waivers } = cluster;
  return {
    // `unscripted` names specs.
    ...omit(cluster, ['unscripted']),
    ...(specs && { specs: specs.map((spec) => anonymousSpec(spec, alias)) }),
    ...(shortForms && { shortForms: shortForms.map((form) => anonymousShortForm(form, alias)) }),
    consistency: consistency.map((item) => anonymousItem(item, ids, alias)),
    waivers: waivers.map((waiver) => anonymousWaiver(waiver, cluster, alias)),
  };
}
