import type { Cluster } from 'aisbf-check';

type Spec = NonNullable<Cluster['specs']>[number];
type Step = Spec['steps'][number];
export type Assertion = Step['expect'][number];

/** A request for a model that a spec or a route makes. */
export interface ModelCall {
  /** As it is written, in either grammar. */
  readonly model: string;
  readonly identities: readonly string[];
  /** The request's body, as far as the file gives it. */
  readonly body: unknown;
  readonly expect: readonly Assertion[];
  /** False if the spec expects a refusal or an error status. */
  readonly shouldSucceed: boolean;
}

function bodyOf({ action }: Step): unknown {
  if (action.kind === 'chat') return { ...action.fields, model: action.model };
  if (action.kind !== 'request' || action.body === undefined) return undefined;
  const { body } = action;
  if (body.kind === 'multipart') return Object.fromEntries(body.fields.map(({ name, value }) => [name, value]));
  if (body.kind === 'form') return body.fields;
  return body.kind === 'json' ? body.value : undefined;
}

function expectsFailure(assertion: Assertion): boolean {
  if (assertion.kind === 'refused') return true;
  return assertion.kind === 'status' && !assertion.accepted.some((status) => String(status).startsWith('2'));
}

/** The steps that name a model: chats, and requests whose body has `model`. A name with a variable is known only when the spec runs. */
export function specCalls(specs: readonly Spec[]): readonly ModelCall[] {
  return specs.flatMap((spec) =>
    spec.steps.flatMap((step): readonly ModelCall[] => {
      const body = bodyOf(step);
      const model = typeof body === 'object' && body !== null && 'model' in body ? body.model : undefined;
      if (typeof model !== 'string' || model.includes('{{')) return [];
      const identities = step.as === undefined ? spec.identities : [step.as];
      return [{ model, identities, body, expect: step.expect, shouldSucceed: !step.expect.some(expectsFailure) }];
    }),
  );
}
