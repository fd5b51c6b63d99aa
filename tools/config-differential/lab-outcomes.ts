import { labSpecForOptions, startLab } from '../../packages/lab/src/api/start-lab.js';
import { withProviderTypes } from '../../packages/lab/src/components/providers/provider-types.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import type { NodeKindName } from '../../packages/lab/src/model/lab-options.js';
import { LabConfigError } from '../../packages/lab/src/support/errors.js';
import { withConfig } from '../../packages/lab/src/team-files/aisbf-config/with-config.js';
import { labSpec } from '../../packages/lab/src/topology/lab-spec.js';
import type { LabSpec } from '../../packages/lab/src/topology/spec.js';
import { type Outcomes, REJECTED, sendFirstChats } from './first-chats.js';

/** Whether a chat with this model can call a provider that the lab declares a stub. */
function reachesStub(spec: LabSpec, model: string, visited: readonly string[] = []): boolean {
  if (visited.includes(model)) return false;
  const [kind = '', ...rest] = model.split('/');
  const id = rest.join('/');
  const members = kind === 'rotation' ? (spec.rotations.find((rotation) => rotation.id === id)?.members ?? []) : [];
  const autoselect = kind === 'autoselect' ? spec.autoselects.find((candidate) => candidate.id === id) : undefined;
  const choices = autoselect === undefined ? [] : [autoselect.selectionModel, ...autoselect.choices];
  const next = [
    ...members.map((member) => `${member.provider}/${member.model}`),
    ...choices.flatMap((choice) => [choice, `rotation/${choice}`]),
  ];
  const isStub = spec.config?.standIns?.some(({ provider }) => provider === kind) === true;
  return isStub || next.some((name) => reachesStub(spec, name, [...visited, model]));
}

/** A chat that reaches a stub could start a cooldown that the release would not have, and so change the later chats. */
export function routesWithoutStub(folder: string, routes: readonly string[], release: string): readonly string[] {
  try {
    const spec = withProviderTypes(withConfig(labSpec({ nodes: 1, release }), folder), 'real');
    return routes.filter((model) => !reachesStub(spec, model));
  } catch (error) {
    if (error instanceof LabConfigError) return routes;
    throw error;
  }
}

function globalTokenOf(lab: Lab): string {
  const identity = lab.spec.identities.find(({ kind }) => kind === 'global');
  return identity === undefined ? 'none' : lab.token(identity.id);
}

/** Returns what a lab on the files shows. It claims nothing about a chat that can reach a stub, so those are left out. */
export async function outcomesOfLab(folder: string, routes: readonly string[], nodeKind: NodeKindName, release: string): Promise<Outcomes> {
  try {
    const spec = { ...labSpecForOptions({ config: folder, nodes: 1, nodeKind, release }), retryDelays: false };
    await using lab = await startLab({ shape: { spec }, nodeKind, engine: 'native' });
    const outcomes = await sendFirstChats(lab.nodes[0]?.url ?? '', globalTokenOf(lab), routes);
    return Object.fromEntries(Object.entries(outcomes).filter(([name]) => !reachesStub(spec, name.replace(/^\w+ /, ''))));
  } catch (error) {
    return error instanceof LabConfigError ? REJECTED : { start: String(error).slice(0, 300) };
  }
}
