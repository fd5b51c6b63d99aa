/** A chat that can reach a stub measures the lab's assumption instead of the team's files, so it has no result. */
import { chooseById } from '../../support/choose-by-id.js';
import type { LabSpec } from '../../topology/spec.js';
import type { Spec } from './drill-specs.js';
import { membersOf } from './reach.js';
import type { Outcome, ReportedStub } from './report.js';

/** @throws LabUsageError if `assumed` names a provider that the files lack */
export function stubsOf(lab: LabSpec, assumed: readonly string[]): readonly ReportedStub[] {
  // A provider that runs as itself may be named too, so that one command serves both kinds of node.
  for (const id of assumed) chooseById('provider', id, lab.providers);
  return (lab.config?.standIns ?? []).map((stub) => ({ ...stub, isAccepted: assumed.includes(stub.provider) }));
}

/** Whether a step may call a provider in a way that its model does not show. */
function mayCallUnnamed({ action }: Spec['steps'][number], provider: string): boolean {
  if (action.kind === 'chat') return action.model.includes('{{');
  if (action.kind !== 'request' || action.method !== 'POST') return false;
  const [path = ''] = action.path.split('?');
  const hasVariableModel = /"model":"[^"]*\{\{/.test(JSON.stringify(action.body ?? ''));
  return hasVariableModel || path.split('/').some((segment) => [provider, encodeURIComponent(provider)].includes(segment));
}

/** Returns the ids of the stubs that a spec may reach on any node: as a member at any depth, or as a selection model. */
export function stubsReachedBy(spec: Spec, lab: LabSpec, nodes: readonly string[]): readonly string[] {
  const providers = nodes.flatMap((node) => membersOf(lab, node, spec)).map(({ provider }) => provider);
  return (lab.config?.standIns ?? [])
    .map(({ provider }) => provider)
    .filter((id) => providers.includes(id) || spec.steps.some((step) => mayCallUnnamed(step, id)));
}

/** A node rejects a caller before it looks at any provider. */
export function endedBeforeProviders({ steps }: Spec, { status, httpStatus }: Outcome): boolean {
  const wasRefused = status === 'pass' && steps.every(({ expect }) => expect.some(({ kind }) => kind === 'refused'));
  return wasRefused || (steps.length === 1 && (httpStatus === 401 || httpStatus === 403));
}

export function notMeasured(stubs: readonly string[]): Outcome {
  const names = `${stubs.length === 1 ? 'the stub' : 'the stubs'} for ${stubs.join(', ')}`;
  return { status: 'unknown', reason: `its chat could reach ${names}`, standIns: stubs };
}
