import { omit } from 'es-toolkit';
import type { Cluster, Waiver } from '../../cluster-file/cluster.js';
import { withoutRoute } from '../../diagnose/specs/equal-requests.js';
import type { Action, SourceLocation, Spec, SpecStep, SpecWarning } from '../../model/spec.js';
import { SPEC_FIELDS, SPEC_STEP_FIELDS } from '../../privacy/fields/cluster.js';
import { forExport } from '../../privacy/fields/rules.js';
import { type Aliases, REMOVED } from './aliases.js';

/** A position in a spec file holds the text of its line. */
const withoutText = ({ line, column }: SourceLocation): SourceLocation => ({ line, column, text: '' });

export const withoutMessage = (warning: SpecWarning): SpecWarning => ({ ...warning, message: REMOVED });

/**
 * A chat keeps only its model, and any other action becomes `GET /`. Steps that send and expect the same get the same alias, even if they
 * call different routes, so that the diagnosis can still compare those routes.
 * @example The first step, if it is a chat with `alpha/m`, becomes `{ kind: 'chat', model: 'alpha/m', fields: { step: 'step-1' } }`.
 */
function anonymousAction({ action, expect }: SpecStep, alias: Aliases): Action {
  const expectations = expect.map((assertion) => omit(assertion, ['at']));
  const step = alias.step(JSON.stringify([withoutRoute(action), expectations]));
  if (action.kind === 'chat') return { kind: 'chat', model: action.model, fields: { step } };
  return { kind: 'request', method: 'GET', path: '/', query: { step } };
}

function anonymousStep(step: SpecStep, alias: Aliases): SpecStep {
  return forExport(step, SPEC_STEP_FIELDS, { action: anonymousAction(step, alias), expect: [], captures: [], at: withoutText(step.at) });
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

/** Every suspect of these findings is a spec. */
const FINDINGS_ABOUT_SPECS = ['spec-fails', 'spec-unclear'];
/** A waiver may name the spec `refund` as `spec:refund`. */
const SPEC_PREFIX = /^spec:/;

/** A waiver tolerates a finding with certain suspects (`culprits`). It must name specs by their aliases, or it would no longer apply. */
function anonymousWaiver(waiver: Waiver, specNames: ReadonlySet<string>, alias: Aliases): Waiver {
  const anonymousSuspect = (suspect: string): string => {
    // The name is private even if that spec no longer exists.
    if (FINDINGS_ABOUT_SPECS.includes(waiver.finding)) return alias.spec(suspect.replace(SPEC_PREFIX, ''));
    return specNames.has(suspect) ? alias.spec(suspect) : suspect;
  };
  return {
    ...waiver,
    ...(waiver.specs && { specs: waiver.specs.map(alias.spec) }),
    ...(waiver.expectations && { expectations: waiver.expectations.map(alias.value) }),
    culprits: waiver.culprits.map(anonymousSuspect),
  };
}

/**
 * Returns the cluster without any text that the authors of its specs wrote.
 * @example The spec `refund` in `specs/app.yaml` becomes `spec-1` in `file-1`. It keeps its identities, targets and line numbers.
 */
export function withAnonymousSpecs(cluster: Cluster, specs: readonly Spec[], alias: Aliases): Cluster {
  const specNames = new Set(specs.map(({ name }) => name));
  return {
    // `shortForms` quotes lines of the cluster file, and `unscripted` names specs.
    ...omit(cluster, ['shortForms', 'unscripted']),
    specs: specs.map((spec) => anonymousSpec(spec, alias)),
    waivers: cluster.waivers.map((waiver) => anonymousWaiver(waiver, specNames, alias)),
  };
}
