import type { Observation, RunView } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { type LabSpec, routesOfNode } from '../../spec/spec.js';
import { listingsOfNode } from '../recorded-listings.js';
import { kindOf, specPrompts } from '../recorded-replay.js';
import { httpResponseOf, readingOf } from '../recorded-response.js';
import { endpointDigest, type RecordedProvider } from './lab-on-files.js';

export type Member = Pick<RecordedProvider, 'provider' | 'model' | 'endpoint'>;

export interface RecordedChat {
  readonly observation: Observation;
  readonly node: string;
  readonly condition: Pick<RecordedProvider, 'contains' | 'stream'>;
  /** The members that the node could have called, in tiers of equal weight, the highest first. */
  readonly tiers: readonly (readonly Member[])[];
}

/** The record's listings count, because the files may be repaired already. Only a run without a global token lacks them. */
function tiersOf(view: RunView, files: LabSpec, node: string, model: string): RecordedChat['tiers'] {
  const route = parseModel(model);
  if (route === undefined || route.kind.startsWith('user-')) return [];
  const listed = listingsOfNode(view, node);
  const memberOf = (member: Member): Member => {
    const endpoint = listed.providers.get(member.provider)?.endpoint;
    return { provider: member.provider, model: member.model, endpoint: endpoint && endpointDigest(endpoint) };
  };
  if (route.kind === 'provider') return [[memberOf({ provider: route.id, model: route.model })]];
  const { rotations, autoselects } = routesOfNode(files, node);
  const choices = listed.autoselects.get(route.id)?.rotations ?? autoselects.find(({ id }) => id === route.id)?.choices ?? [];
  const [rotation = ''] = route.kind === 'rotation' ? [route.id] : choices;
  const members = listed.rotations.get(rotation) ?? rotations.find(({ id }) => id === rotation)?.members ?? [];
  const weights = [...new Set(members.map(({ weight = 1 }) => weight))].toSorted((left, right) => right - left);
  return weights.map((tier) => members.filter(({ weight = 1 }) => weight === tier).map(memberOf));
}

export function recordedChats(view: RunView, files: LabSpec): readonly RecordedChat[] {
  const prompts = specPrompts(view.ctx.cluster.specs ?? []);
  const tiers = new Map<string, RecordedChat['tiers']>();
  return view.record.observations.flatMap((observation) => {
    const kind = kindOf(observation, prompts);
    // Without the balancer's header, a chat can be placed only if all nodes have the same files.
    const node = kind?.node ?? httpResponseOf(observation)?.servedBy?.node ?? (files.nodeRoutes?.length ? undefined : files.nodes[0]?.id);
    if (node === undefined || kind?.model === undefined || readingOf(observation).author !== 'provider') return [];
    const key = `${node} ${kind.model}`;
    if (!tiers.has(key)) tiers.set(key, tiersOf(view, files, node, kind.model));
    return [{ observation, node, condition: { contains: kind.contains, stream: kind.stream === true }, tiers: tiers.get(key) ?? [] }];
  });
}

/** Returns the member that a response names, by its provider or its model. */
export function namedMember({ observation, tiers }: RecordedChat): Member | undefined {
  const { servedBy } = readingOf(observation).meaning;
  if (servedBy !== undefined) return tiers.flat().find(({ provider }) => provider === servedBy);
  const model = /"model": ?"([^"]+)"/.exec(httpResponseOf(observation)?.body ?? '')?.[1];
  const named = tiers.flat().filter((member) => member.model === model);
  return named.length === 1 ? named[0] : undefined;
}
