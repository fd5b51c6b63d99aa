import { omit } from 'es-toolkit';
import { z } from 'zod';
import type { Route } from '../cluster-file/cluster.js';
import { modelInPath } from '../contracts/provider-endpoints.js';
import type { RunView } from '../judge/run-view.js';
import { commandSpecOf } from '../model/command-probe.js';
import { SPECS_CHECK, type Spec, type SpecStep } from '../model/spec.js';
import { MISSED_KINDS } from '../model/spec-result.js';
import { decidingSpec } from '../specs/command/deciding-spec.js';
import { requestOf } from '../specs/command/relay-call.js';

const decidingSchema = z.object({ event: z.string(), missed: z.object({ kind: z.enum(MISSED_KINDS), value: z.string() }).optional() });

/** A lab makes up replies only for a step that is written as a chat. */
function asChat({ ctx }: RunView, spec: Spec, step: SpecStep): SpecStep {
  const { path, fields } = requestOf(spec);
  const { model } = fields;
  if (!path.endsWith('/chat/completions') || typeof model !== 'string' || modelInPath(path, model) !== undefined) return step;
  const username = ctx.cluster.identities.find(({ id }) => spec.identities.includes(id))?.username;
  const ownPath = path !== ctx.contract.chatPath(username) && { path };
  return { ...step, action: { kind: 'chat', model, fields: omit(fields, ['model']), ...ownPath } };
}

const namedSchema = z.object({ function: z.object({ name: z.string() }) });

/** A lab lets a provider repeat a wrong reply only if an expectation has rejected it. The result of a forced call names the step itself. */
function withForcedCall(spec: Spec, step: SpecStep, defect: unknown): SpecStep {
  const { tool_choice: choice, tools } = requestOf(spec).fields;
  const [name] = [choice, tools].flat().flatMap((tool) => namedSchema.safeParse(tool).data?.function.name ?? []);
  if (defect === undefined || name === undefined || step.expect.length > 0) return step;
  const ofArguments = defect === 'broken-arguments' && { arguments: { '@': { type: 'object' } } as const };
  return { ...step, expect: [{ kind: 'toolCall', name, ...ofArguments, at: step.at }] };
}

function decidingSpecOf(view: RunView, command: Spec): Spec | undefined {
  const tests = view.cases.filter(({ test }) => test.check === SPECS_CHECK && test.part === command.name);
  const { data } = tests.find(({ result }) => 'decidingRequest' in result.data)?.result ?? {};
  const deciding = decidingSchema.safeParse(data?.['decidingRequest']).data;
  const outcome = deciding && view.responses.get(deciding.event)?.outcome;
  const event = outcome?.kind === 'answered' && outcome.answer.kind === 'command' ? outcome.answer : undefined;
  if (event?.did !== 'request') return undefined;
  const request = decidingSpec(event.spec, deciding?.missed);
  return {
    ...omit(request, ['isRelayed', 'mayFreezeConfig']),
    name: command.name,
    at: { ...command.at, text: command.name },
    steps: request.steps.map((step) => asChat(view, request, withForcedCall(request, step, data?.['forcedCall']))),
  };
}

/** A check can fail in the lab on a route of the command only if a spec declares that route there. */
function specOfRoute(command: Spec, { model }: Route): Spec {
  const at = { ...command.at, text: model };
  const step: SpecStep = { action: { kind: 'chat', model, fields: {} }, effect: 'spends', on: 'same', expect: [], captures: [], at };
  return { ...omit(command, ['isCommand']), name: `a chat with ${model}`, at, steps: [step] };
}

/**
 * Returns the run as if specs had called the command's routes, and had sent the request that made it fail. A lab can then repeat the run
 * without the command. If only the command's own assertions have rejected a reply, its test stays that of a command.
 */
export function withCommandAsSpec(view: RunView): RunView {
  const { cluster } = view.ctx;
  const command = commandSpecOf(cluster);
  if (command === undefined) return view;
  const ofRoutes = (view.record.planned?.commandRoutes ?? []).map((route) => specOfRoute(command, route));
  const specs = (cluster.specs ?? []).flatMap((one) => (one === command ? [decidingSpecOf(view, command) ?? command, ...ofRoutes] : one));
  return { ...view, ctx: { ...view.ctx, cluster: { ...cluster, specs } } };
}
