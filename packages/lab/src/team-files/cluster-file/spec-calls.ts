import type { Cluster } from 'aisbf-check/runs';
import { groupBy, sortBy, takeRightWhile, toMerged } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { toolResultIn } from './turns.js';

/** A test scenario that the user wrote: a list of steps, each with an action and assertions. */
export type Spec = NonNullable<Cluster['specs']>[number];
export type Step = Spec['steps'][number];
export type Assertion = Step['expect'][number];
export type ExpectedCall = Pick<Extract<Assertion, { kind: 'toolCall' }>, 'name' | 'arguments'>;

/** Returns one item for each call that an answer needs. A default adds its conditions to the step's call of that tool. */
export function requiredCalls(assertions: readonly Assertion[]): readonly ExpectedCall[] {
  const calls = assertions.filter((assertion) => assertion.kind === 'toolCall');
  const sameCalls = groupBy(calls, ({ name, besides = [] }) => `${name} ${besides.length}`);
  return Object.values(sameCalls).map((parts) => parts.reduce((merged, part) => toMerged(part, merged)));
}

/** Returns the calls that the lab makes up for a step: those that it requires, or else the first that its next turn answers. */
export function likelyCalls(assertions: readonly Assertion[]): readonly ExpectedCall[] {
  const required = requiredCalls(assertions);
  const [name] = assertions.flatMap((assertion) => (assertion.kind === 'answerableCalls' ? assertion.names : []));
  return required.length === 0 && name !== undefined ? [{ name }] : required;
}

/** A request is recognised by its last message. Of several results, that is the one for the last call. */
function withLikelyResultLast(messages: readonly unknown[], before: readonly Step[]): readonly unknown[] {
  const tool = likelyCalls(before.findLast(({ action }) => action.kind === 'chat')?.expect ?? []).at(-1)?.name;
  const results = takeRightWhile(messages, (message) => toolResultIn(message) !== undefined).flatMap((one) => toolResultIn(one) ?? []);
  return [...messages.slice(0, messages.length - results.length), ...sortBy(results, [({ resultOf }) => resultOf === tool])];
}

/** A request for a model that a spec makes. */
export interface ModelCall {
  /** The model's name as the spec writes it, such as `rotation:x` or `rotation/x`. */
  readonly model: string;
  /** The ids of the users or tokens that send the request. */
  readonly identities: readonly string[];
  /** The messages of a chat. Other requests, such as embeddings, have none. */
  readonly messages: readonly unknown[];
  readonly tools: readonly unknown[];
  readonly forcesCall: boolean;
  readonly expect: readonly Assertion[];
  readonly captures: Step['captures'];
  /** False if the spec expects a refusal or an error status. */
  readonly shouldSucceed: boolean;
}

const modelRequestSchema = z.object({ model: z.string(), messages: z.array(z.unknown()).catch([]), tools: z.array(z.unknown()).catch([]) });

/** Returns the fields of the request body that a step sends, or undefined if the body has no fields. */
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

/**
 * Returns the spec steps that name a model: chats, and requests whose body has `model`.
 * A model name with a `{{variable}}` is skipped, because the value is not known until the spec runs.
 */
export function modelCallsInSpecs(specs: readonly Spec[]): readonly ModelCall[] {
  return specs.flatMap((spec) =>
    spec.steps.flatMap((step, index): readonly ModelCall[] => {
      const request = modelRequestSchema.safeParse(bodyOf(step)).data;
      if (request === undefined || request.model.includes('{{')) return [];
      // A step's `as` names one identity, which replaces those of the spec.
      const identities = step.as === undefined ? spec.identities : [step.as];
      const messages = withLikelyResultLast(request.messages, spec.steps.slice(0, index));
      return [
        {
          ...request,
          messages,
          identities,
          forcesCall: readCompletion(bodyOf(step)).forcesCall,
          expect: step.expect,
          captures: step.captures,
          shouldSucceed: !step.expect.some(expectsFailure),
        },
      ];
    }),
  );
}
