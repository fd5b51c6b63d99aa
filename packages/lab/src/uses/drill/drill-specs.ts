import { randomUUID } from 'node:crypto';
import type { Cluster, Route } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { uniq, uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { omitUndefined } from '../../support/omit-undefined.js';
import { hasTrait, type Trait } from '../../team-files/cluster-file/assertion-traits.js';
import { type Assertion, modelCallsInSpecs } from '../../team-files/cluster-file/spec-calls.js';
import type { LabSpec } from '../../topology/spec.js';

export type Spec = NonNullable<Cluster['specs']>[number];
type Step = Spec['steps'][number];

/** A released node without Redis needs minutes for one autoselect. */
const STEP_TIMEOUT_MS = 600_000;
const GENERATED = { line: 1, column: 1, text: '' };

/** If a route lists no identities, it is enough that one can call it. */
function callersOf({ identities, listsIdentities, model }: Route, lab: LabSpec): readonly string[] {
  if (listsIdentities) return identities;
  const isOwn = parseModel(model)?.kind === 'user-provider';
  const able = lab.identities.filter(
    ({ kind, role, own, scope }) => scope !== 'mcp' && (isOwn ? own !== undefined : kind === 'global' || role === 'admin'),
  );
  return [...able.map(({ id }) => id).filter((id) => identities.includes(id)), ...identities].slice(0, 1);
}

export const routeName = ({ id }: Pick<Route, 'id'>): string => `route ${id}`;

export const isRoute = ({ at }: Spec): boolean => at === GENERATED;

export function specOfRoute(route: Route, lab: LabSpec): Spec {
  const { status, prompt = 'ping', content, streaming } = route.expect;
  const expect: Assertion[] = [{ kind: 'status', accepted: [status], at: GENERATED }];
  if (content !== undefined) expect.push({ kind: 'content', matcher: { matches: content }, at: GENERATED });
  const fields = { messages: [{ role: 'user', content: prompt }], ...(streaming && { stream: true }) };
  return {
    name: routeName(route),
    file: 'routes',
    at: GENERATED,
    identities: callersOf(route, lab),
    on: 'all',
    steps: [{ action: { kind: 'chat', model: route.model, fields }, effect: 'spends', on: 'same', expect, captures: [], at: GENERATED }],
    cleanup: [],
    tags: [],
    severity: 'error',
    ...omitUndefined({ survives: route.survives }),
  };
}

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
  if ((fields['stream'] === true) === stream || step.captures.length > 0) return { ...step, action: { kind, model, fields } };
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

/** Whether a spec involves other nodes or the stores, or changes what other specs see. */
export const needsWholeCluster = ({ steps, cleanup }: Spec): boolean =>
  cleanup.length > 0 ||
  steps.some(({ on, effect, action }) => on !== 'same' || effect === 'mutates' || (action.kind !== 'chat' && action.kind !== 'request'));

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
