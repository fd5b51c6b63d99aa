import { omit } from 'es-toolkit';
import { z } from 'zod';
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

/**
 * Returns the run as if a spec had sent the request that made the command fail, so that a lab can repeat it without the command.
 * If only the command's own assertions have rejected a reply, the run stays as it is.
 */
export function withCommandAsSpec(view: RunView): RunView {
  const { cluster } = view.ctx;
  const command = commandSpecOf(cluster);
  const tests = view.cases.filter(({ test }) => test.check === SPECS_CHECK && test.part === command?.name);
  const [deciding] = tests.flatMap(({ result }) => decidingSchema.safeParse(result.data['decidingRequest']).data ?? []);
  const outcome = deciding && view.responses.get(deciding.event)?.outcome;
  const event = outcome?.kind === 'answered' && outcome.answer.kind === 'command' ? outcome.answer : undefined;
  if (command === undefined || event?.did !== 'request') return view;
  const request = decidingSpec(event.spec, deciding?.missed);
  const spec: Spec = {
    ...omit(request, ['isRelayed', 'mayFreezeConfig']),
    name: command.name,
    at: { ...command.at, text: command.name },
    steps: request.steps.map((step) => asChat(view, request, step)),
  };
  const specs = (cluster.specs ?? []).map((one) => (one === command ? spec : one));
  return { ...view, ctx: { ...view.ctx, cluster: { ...cluster, specs } } };
}
