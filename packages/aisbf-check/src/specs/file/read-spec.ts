import type { z } from 'zod';
import type { Cluster } from '../../cluster-file/cluster.js';
import { NOBODY, type Spec, type SpecStep } from '../../model/spec.js';
import { checkVariables } from './check-variables.js';
import { readIdentities, readSpecTargets, readStepTargets } from './cluster-names.js';
import type { Field } from './field.js';
import { readAssertions } from './read-expect.js';
import { readHeaders } from './read-request.js';
import { readStep, type StepScope } from './read-step.js';
import { defaultsSchema, specSchema, stepSchema } from './spec-schema.js';
import { variablesIn } from './variables.js';

/** The `defaults` of a file. They are read once for all of its specs. */
export interface Defaults {
  readonly field: Field;
  readonly values: z.output<typeof defaultsSchema>;
  readonly headers: Readonly<Record<string, string>>;
}

export function readDefaults(field: Field): Defaults {
  const values = (field.exists ? field.readValidKeys(defaultsSchema) : undefined) ?? {};
  // A mistake in a default is reported even if no step uses that default.
  readAssertions(field.get('expect'));
  return { field, values, headers: values.headers === undefined ? {} : readHeaders(field.get('headers')) };
}

const MAX_ATTEMPTS = 100;
const MAX_NAME_LENGTH = 300;

/** These keys describe one step, so they mean nothing beside `steps`. */
const SINGLE_STEP_KEYS = Object.keys(stepSchema.shape).filter((key) => !['as', 'on', 'timeoutMs', 'cache'].includes(key));

function readPasses(field: Field): Spec['passes'] {
  const [needed = 0, attempts = 0] = /^(\d+)\s*(?:of|out of|\/)\s*(\d+)$/.exec(String(field.value))?.slice(1).map(Number) ?? [];
  if (needed < 1 || needed > attempts) return field.fail('must say how many of how many attempts must pass, such as 2 of 3');
  return attempts > MAX_ATTEMPTS ? field.fail(`exceeds the limit of ${MAX_ATTEMPTS} attempts`) : { needed, attempts };
}

function readName(field: Field, written: string | undefined): string | undefined {
  if (!field.exists) return field.fail('is missing: what does this spec demand?');
  const name = written?.trim().replace(/\s+/g, ' ');
  if (name === undefined) return undefined;
  if (name === '' || /\p{Cc}/u.test(name)) return field.fail('must be one line of text');
  if (name.length > MAX_NAME_LENGTH) return field.fail(`exceeds the limit of ${MAX_NAME_LENGTH} characters`);
  const [variable] = variablesIn(name);
  return variable === undefined ? name : field.fail(`a name can use only the variables of each, and {{${variable}}} is none of them`);
}

const isStoreStep = (step: Field): boolean => step.get('sql').exists || step.get('redis').exists;

/** Reads one spec whose `each` is already filled in. It returns undefined if a mistake leaves too little of it. */
export function readSpec(spec: Field, defaults: Defaults, cluster: Cluster, eachNames: readonly string[]): Spec | undefined {
  const written = spec.readValidKeys(specSchema);
  if (written === undefined) return undefined;
  const options = { ...defaults.values, ...written };
  const name = readName(spec.get('name'), written.name);

  const hasSteps = spec.get('steps').exists;
  for (const key of hasSteps ? SINGLE_STEP_KEYS : []) if (spec.get(key).exists) spec.get(key).failKey('belongs inside one of the steps');
  const stepFields = hasSteps ? (written.steps === undefined ? [] : spec.get('steps').items) : [spec];
  const cleanupFields = written.cleanup === undefined ? [] : spec.get('cleanup').items;
  const [firstStep = spec] = stepFields;
  const firstHttpStep = [...stepFields, ...cleanupFields].find((step) => !isStoreStep(step));

  // The first step may name the identity and the targets in place of its spec.
  const identityField = spec.get('as').or(defaults.field.get('as')).or(firstStep.get('as'));
  const identities = identityField.exists ? readIdentities(identityField, cluster) : [NOBODY];
  const firstTargets = firstStep === spec || firstStep.get('on').value === 'same' ? spec.get('on') : firstStep.get('on');
  if (firstTargets.exists && firstStep !== spec && spec.get('on').exists && firstStep.get('on').value !== 'same') {
    firstTargets.failKey('the first step runs where its spec does: keep only one of the two on keys');
  }
  const on = readSpecTargets(spec.get('on').or(firstTargets).or(defaults.field.get('on')), cluster);
  if (firstHttpStep === undefined && spec.get('on').exists) spec.get('on').failKey('does not apply: sql and redis steps ask no node');

  const captured = new Set<string>();
  const allCaptures = new Set([...stepFields, ...cleanupFields].flatMap((step) => step.get('capture').keys));
  const readListedStep = (step: Field, isCleanup: boolean): readonly SpecStep[] => {
    const writtenStep = step === spec ? written : step.readValidKeys(stepSchema);
    if (writtenStep === undefined) return [];
    const stepIdentities = step !== spec && step.get('as').exists ? readIdentities(step.get('as'), cluster) : undefined;
    const scope: StepScope = {
      cluster,
      identities: stepIdentities ?? identities,
      captured,
      allCaptures,
      eachNames,
      mayFreezeConfig: options.mayFreezeConfig === true,
      timeoutMs: options.timeoutMs,
      allowsCache: options.cache === 'allow',
      headers: defaults.headers,
      expect: isCleanup ? undefined : defaults.field.get('expect'),
    };
    const read = readStep(step, writtenStep, scope);
    const targets = step === firstStep ? 'same' : readStepTargets(step.get('on'), cluster);
    if (read?.action.kind === 'request') checkVariables(defaults.field.get('headers'), scope);
    if (scope.expect !== undefined) checkVariables(scope.expect, scope);
    if (read?.effect === 'spends' && stepIdentities === undefined && !identityField.exists) {
      step.get('as').fail('is missing: which identity pays for this call? Write as: nobody to send no token');
    }
    for (const capture of step.get('capture').keys) captured.add(capture);
    const [as] = stepIdentities ?? [];
    return read === undefined ? [] : [{ ...read, ...(as === undefined ? {} : { as }), on: targets }];
  };
  const steps = stepFields.flatMap((step) => readListedStep(step, false));
  const cleanup = cleanupFields.flatMap((step) => readListedStep(step, true));

  const passes = options.passes === undefined ? undefined : readPasses(spec.get('passes').or(defaults.field.get('passes')));
  const skip = options.skip === true ? 'the spec says skip: true' : options.skip;
  if (name === undefined) return undefined;
  return {
    name,
    file: spec.source.file,
    at: spec.get('name').location,
    // A default identity must not multiply a spec that sends no token.
    identities: firstHttpStep === undefined && !spec.get('as').exists && !usesUsername(spec) ? [NOBODY] : identities,
    on,
    steps,
    cleanup,
    tags: [...new Set([defaults.values.tags ?? [], written.tags ?? []].flat())],
    severity: options.severity ?? 'error',
    ...(skip ? { skip } : {}),
    ...(passes === undefined ? {} : { passes }),
    ...(options.mayFreezeConfig ? { mayFreezeConfig: true } : {}),
  };
}

const usesUsername = (spec: Field): boolean => variablesIn(JSON.stringify(spec.value)).includes('username');
