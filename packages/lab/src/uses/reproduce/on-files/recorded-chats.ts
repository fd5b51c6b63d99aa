import type { Observation, RunView } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { intersection, maxBy } from 'es-toolkit';
import type { Assumptions } from '../../../components/replay/replay.js';
import { listingsOfNode } from '../../../team-files/run-record/recorded-listings.js';
import { type LabSpec, routesOfNode } from '../../../topology/spec.js';
import { kindOf, specPrompts } from '../recorded-replay.js';
import { httpResponseOf, readingOf } from '../recorded-response.js';
import type { JudgedCase } from '../spec-failures.js';
import { longestPromptFirst } from './assumptions.js';
import { endpointDigest, type RecordedProvider } from './lab-on-files.js';

export type Member = Pick<RecordedProvider, 'provider' | 'endpoint'> & { readonly model: string };

export interface RecordedChat {
  readonly observation: Observation;
  readonly node: string;
  readonly condition: Pick<RecordedProvider, 'contains' | 'earlierReplies' | 'stream'>;
  /** The members that the node could have called, in tiers of equal weight, the highest first. */
  readonly tiers: readonly (readonly Member[])[];
  /** The rotation that an autoselect took, unless it is the first, which a selection model in the lab takes anyway. */
  readonly choice?: string | undefined;
}

type PossibleRotation = Pick<RecordedChat, 'tiers' | 'choice'>;

/** The record's listings count, because the files may be repaired already. Only a run without a global token lacks them. */
function possibleRotations(view: RunView, files: LabSpec, node: string, model: string): readonly PossibleRotation[] {
  const route = parseModel(model);
  if (route === undefined || route.kind.startsWith('user-')) return [];
  const listed = listingsOfNode(view, node);
  const memberOf = (member: Member): Member => {
    const endpoint = listed.providers.get(member.provider)?.endpoint;
    return { provider: member.provider, model: member.model, endpoint: endpoint && endpointDigest(endpoint) };
  };
  if (route.kind === 'provider') return [{ tiers: [[memberOf({ provider: route.id, model: route.model })]] }];
  const { rotations, autoselects } = routesOfNode(files, node);
  const choices = listed.autoselects.get(route.id)?.rotations ?? autoselects.find(({ id }) => id === route.id)?.choices ?? [];
  return (route.kind === 'rotation' ? [route.id] : choices).map((rotation, index) => {
    const members = listed.rotations.get(rotation) ?? rotations.find(({ id }) => id === rotation)?.members ?? [];
    const weights = [...new Set(members.map(({ weight = 1 }) => weight))].toSorted((left, right) => right - left);
    const tiers = weights.map((tier) => members.filter(({ weight = 1 }) => weight === tier).map(memberOf));
    return { tiers, choice: index === 0 ? undefined : rotation };
  });
}

const fieldOf = (observation: Observation, name: 'model' | 'rotation_id'): string | undefined =>
  new RegExp(`"${name}": ?"([^"]+)"`).exec(httpResponseOf(observation)?.body ?? '')?.[1];

/** Returns the members that a response names, by their provider or else their model. A provider may append a version to that. */
function membersNamedIn(observation: Observation, members: readonly Member[]): readonly Member[] {
  const { servedBy } = readingOf(observation).meaning;
  const reported = fieldOf(observation, 'model');
  const ofProvider = members.filter(({ provider }) => provider === (servedBy ?? provider));
  const longest = maxBy(
    ofProvider.filter(({ model }) => reported?.includes(model)),
    ({ model }) => model.length,
  );
  if (longest !== undefined) return ofProvider.filter(({ model }) => model === longest.model);
  return servedBy === undefined ? [] : ofProvider;
}

/** Returns the first rotation that can have given the response. */
function rotationOf(observation: Observation, rotations: readonly PossibleRotation[]): PossibleRotation {
  const failed = fieldOf(observation, 'rotation_id');
  const named = membersNamedIn(
    observation,
    rotations.flatMap(({ tiers }) => tiers.flat()),
  );
  const fits = ({ tiers, choice }: PossibleRotation): boolean =>
    failed === undefined ? intersection(tiers.flat(), named).length > 0 : choice === failed;
  return rotations.find(fits) ?? rotations[0] ?? { tiers: [] };
}

export function recordedChats(view: RunView, files: LabSpec): readonly RecordedChat[] {
  const prompts = specPrompts(view.ctx.cluster.specs ?? []);
  const rotations = new Map<string, readonly PossibleRotation[]>();
  return view.record.observations.flatMap((observation) => {
    const kind = kindOf(observation, prompts);
    // Without the balancer's header, a chat can be placed only if all nodes have the same files.
    const node = kind?.node ?? httpResponseOf(observation)?.servedBy?.node ?? (files.nodeRoutes?.length ? undefined : files.nodes[0]?.id);
    if (node === undefined || kind?.model === undefined || readingOf(observation).author !== 'provider') return [];
    const key = `${node} ${kind.model}`;
    if (!rotations.has(key)) rotations.set(key, possibleRotations(view, files, node, kind.model));
    const condition = { contains: kind.contains, earlierReplies: kind.earlierReplies, stream: kind.stream === true };
    return [{ observation, node, condition, ...rotationOf(observation, rotations.get(key) ?? []) }];
  });
}

export function namedMember({ observation, tiers }: RecordedChat): Member | undefined {
  const named = membersNamedIn(observation, tiers.flat());
  return named.length === 1 || readingOf(observation).meaning.servedBy !== undefined ? named[0] : undefined;
}

/** Returns the rotations that autoselects took for the failed chats. */
export function choicesIn(view: RunView, files: LabSpec, failed: readonly JudgedCase[]): Assumptions['choices'] {
  const keys = new Set(failed.map(({ result }) => result.evidence[0]));
  const choices = recordedChats(view, files).flatMap(({ observation, choice, condition: { contains } }) =>
    choice !== undefined && contains !== undefined && keys.has(observation.question.key) ? [{ contains, rotation: choice }] : [],
  );
  return longestPromptFirst(choices);
}
