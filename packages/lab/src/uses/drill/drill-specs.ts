import type { Cluster } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { modelCallsInSpecs } from '../../team-files/cluster-file/spec-calls.js';

export type Spec = NonNullable<Cluster['specs']>[number];

export const modelsOf = (spec: Spec): readonly string[] => uniq(modelCallsInSpecs([spec]).map(({ model }) => model));

export const isStreamed = ({ steps }: Spec): boolean =>
  steps.some(({ action }) => action.kind === 'chat' && action.fields['stream'] === true);

const expectsAnswer = (spec: Spec): boolean => modelCallsInSpecs([spec]).every(({ shouldSucceed }) => shouldSucceed);

export const hasChat = (spec: Spec): boolean => spec.steps.some(({ action }) => action.kind === 'chat') && expectsAnswer(spec);

/** Specs with equal keys call the same models, however they spell them. */
export const modelsKeyOf = (spec: Spec): string => JSON.stringify(modelsOf(spec).map((model) => parseModel(model) ?? model));

/** Specs with equal keys are single chats with the same route. */
export const routeKeyOf = (spec: Spec): string =>
  spec.steps.length === 1 && hasChat(spec) && modelsOf(spec).length === 1 ? modelsKeyOf(spec) : `spec ${spec.name}`;

/** Whether a spec involves other nodes or the stores, or changes what other specs see. */
export const needsWholeCluster = ({ steps, cleanup }: Spec): boolean =>
  cleanup.length > 0 ||
  steps.some(({ on, effect, action }) => on !== 'same' || effect === 'mutates' || (action.kind !== 'chat' && action.kind !== 'request'));
