import type { Cluster } from '../cluster-file/cluster.js';
import type { ModelRef } from '../contracts/contract.js';
import { parseModel } from '../contracts/model-grammar.js';
import { isJsonObject } from '../model/json-value.js';
import { memoizePerObject } from '../model/once.js';
import type { Action, Spec, SpecStep } from '../model/spec.js';

/** A step of a spec that calls a model and should succeed. */
export interface SpecCall {
  readonly spec: Spec;
  readonly step: SpecStep;
  readonly model: ModelRef;
  readonly identities: readonly string[];
  /** False for other requests that name a model, such as embeddings. */
  readonly isChat: boolean;
  readonly isStream: boolean;
}

const CHAT_PATH = /\/chat\/completions(?:$|\?)/;

/** Matches a path such as `/api/rotations/chat/completions`, and captures `rotations`. There, the model `fast` means `rotations/fast`. */
const PATH_WITH_KIND = /^\/api\/(?!v1\/|u\/)([^/]+)\/chat\/completions/;

function requestOf(action: Action): { readonly name: string; readonly isChat: boolean; readonly isStream: boolean } | undefined {
  if (action.kind === 'chat') return { name: action.model, isChat: true, isStream: action.fields['stream'] === true };
  if (action.kind !== 'request' || action.body?.kind !== 'json' || !isJsonObject(action.body.value)) return undefined;
  const { model, stream } = action.body.value;
  if (typeof model !== 'string') return undefined;
  const kind = PATH_WITH_KIND.exec(action.path)?.[1];
  return { name: kind === undefined ? model : `${kind}/${model}`, isChat: CHAT_PATH.test(action.path), isStream: stream === true };
}

const shouldSucceed = ({ expect }: SpecStep): boolean =>
  expect.every((one) => (one.kind === 'status' ? one.accepted.every((status) => String(status).startsWith('2')) : one.kind !== 'refused'));

function callsOf(spec: Spec): readonly SpecCall[] {
  return spec.steps.filter(shouldSucceed).flatMap((step) => {
    const request = requestOf(step.action);
    // The value of a variable is not known before the spec runs.
    if (request === undefined || request.name.includes('{{')) return [];
    const { name, ...form } = request;
    const model = parseModel(name);
    return model === undefined ? [] : { spec, step, model, identities: step.as === undefined ? spec.identities : [step.as], ...form };
  });
}

export const specCalls = memoizePerObject(({ specs = [] }: Cluster): readonly SpecCall[] =>
  specs.filter(({ skip }) => skip === undefined).flatMap(callsOf),
);
