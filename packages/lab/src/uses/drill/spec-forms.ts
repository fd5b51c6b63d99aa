import { randomUUID } from 'node:crypto';
import { uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { hasTrait, type Trait } from '../../team-files/cluster-file/assertion-traits.js';
import { capturesReply } from '../../team-files/cluster-file/turns.js';
import { isStreamed, type Spec } from './drill-specs.js';

type Step = Spec['steps'][number];

/** A released node without Redis needs minutes for one autoselect. */
const STEP_TIMEOUT_MS = 600_000;

const without = (step: Step, trait: Trait): Step => ({
  ...step,
  expect: step.expect.filter((assertion) => !hasTrait(assertion, trait)),
});

/** The spec on its own targets, without its time limits: times in a lab say nothing about the team's providers. */
export function asWritten(spec: Spec): Spec {
  const needsListings = spec.steps.some(({ expect }) => expect.some(({ kind }) => kind === 'servedBy' || kind === 'answeredBy'));
  const steps = spec.steps.map((step): Step => {
    const action = step.action.kind === 'chat' ? { ...step.action, forceStream: true as const } : step.action;
    return { ...without(step, 'time'), action, timeoutMs: STEP_TIMEOUT_MS };
  });
  return { ...spec, steps, ...(!needsListings && { isUnguarded: true }) };
}

function inMode(step: Step, stream: boolean): Step {
  if (step.action.kind !== 'chat') return step;
  // A cached response would hide the outage, so `cache: allow` is dropped.
  const { kind, model, fields } = step.action;
  if ((fields['stream'] === true) === stream || !step.captures.every(capturesReply)) return { ...step, action: { kind, model, fields } };
  const expect = step.expect.filter((assertion) => hasTrait(assertion, 'both-modes'));
  return { ...step, action: { kind, model, fields: { ...fields, stream } }, expect };
}

/** The spec as an application sends it: through the balancer, plain or streamed. */
function throughBalancer(spec: Spec, stream: boolean): Spec {
  const steps = asWritten(spec).steps.map((step) =>
    without(stream === isStreamed(spec) ? inOwnMode(step) : inMode(step, stream), 'listings'),
  );
  return { ...spec, on: ['balancer'], steps, isUnguarded: true };
}

/** Returns the spec as an application sends it, and its streamed form if it is plain, or the reverse. */
export function inBothModes(spec: Spec): readonly Spec[] {
  const forms = [isStreamed(spec), !isStreamed(spec)].map((stream) => throughBalancer(spec, stream));
  return uniqBy(forms, isStreamed);
}

const inOwnMode = (step: Step): Step => inMode(step, step.action.kind === 'chat' && step.action.fields['stream'] === true);

const messagesSchema = z.array(z.json());
const writtenChatSchema = z.intersection(z.record(z.string(), z.json()), z.object({ messages: messagesSchema.min(1) }));

type ChatFields = Extract<Step['action'], { kind: 'chat' }>['fields'];

const withNewOpening = (fields: ChatFields): ChatFields => ({
  ...fields,
  messages: [{ role: 'system', content: randomUUID() }, ...(messagesSchema.safeParse(fields['messages']).data ?? [])],
});

/** A node remembers an autoselect's choice for an hour, even through a reload. Only a new conversation reaches the selection model. */
export function asNewConversation(spec: Spec): Spec {
  const steps = spec.steps.map((step): Step => {
    const { action } = step;
    if (action.kind === 'chat') return { ...step, action: { ...action, fields: withNewOpening(action.fields) } };
    if (action.kind !== 'request' || action.body?.kind !== 'json') return step;
    const fields = writtenChatSchema.safeParse(action.body.value).data;
    return fields === undefined ? step : { ...step, action: { ...action, body: { kind: 'json', value: withNewOpening(fields) } } };
  });
  return { ...spec, steps };
}
