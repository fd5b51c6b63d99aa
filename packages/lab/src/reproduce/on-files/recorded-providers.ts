import type { Observation, RunView } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { groupBy, isEqual, uniqWith } from 'es-toolkit';
import type { ReplayedResponse } from '../../replay/replay.js';
import { type LabSpec, routesOfNode } from '../../spec/spec.js';
import { listingsOfNode } from '../recorded-listings.js';
import { kindOf, specPrompts } from '../recorded-replay.js';
import { createAddressRemover, httpResponseOf, readingOf, responseOfProvider } from '../recorded-response.js';
import {
  decisiveObservation,
  failsOnData,
  failsOnWords,
  isFailedChat,
  type JudgedCase,
  lostItsTools,
  specFailureOf,
} from '../spec-failures.js';
import { endpointDigest, type RecordedProvider } from './lab-on-files.js';

type Member = Pick<RecordedProvider, 'provider' | 'model' | 'endpoint'>;

interface RecordedChat {
  readonly observation: Observation;
  readonly condition: Pick<RecordedProvider, 'contains' | 'stream'>;
  /** The members that the node could have called, in tiers of equal weight, the highest first. */
  readonly tiers: readonly (readonly Member[])[];
}

const UNAVAILABLE: ReplayedResponse = { status: 503 };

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

function recordedChats(view: RunView, files: LabSpec): readonly RecordedChat[] {
  const prompts = specPrompts(view.ctx.cluster.specs ?? []);
  const tiers = new Map<string, RecordedChat['tiers']>();
  return view.record.observations.flatMap((observation) => {
    const kind = kindOf(observation, prompts);
    // Without the balancer's header, a chat can be placed only if all nodes have the same files.
    const node = kind?.node ?? httpResponseOf(observation)?.servedBy?.node ?? (files.nodeRoutes?.length ? undefined : files.nodes[0]?.id);
    if (node === undefined || kind?.model === undefined || readingOf(observation).author !== 'provider') return [];
    const key = `${node} ${kind.model}`;
    if (!tiers.has(key)) tiers.set(key, tiersOf(view, files, node, kind.model));
    return [{ observation, condition: { contains: kind.contains, stream: kind.stream === true }, tiers: tiers.get(key) ?? [] }];
  });
}

/** Returns the member that a response names, by its provider or its model. */
function namedMember({ observation, tiers }: RecordedChat): Member | undefined {
  const { servedBy } = readingOf(observation).meaning;
  if (servedBy !== undefined) return tiers.flat().find(({ provider }) => provider === servedBy);
  const model = /"model": ?"([^"]+)"/.exec(httpResponseOf(observation)?.body ?? '')?.[1];
  const named = tiers.flat().filter((member) => member.model === model);
  return named.length === 1 ? named[0] : undefined;
}

/** Returns the members that failed every call which the record shows: alone, with their whole rotation, or before a failover. */
function outagesIn(chats: readonly RecordedChat[]): readonly RecordedProvider[] {
  const calls = chats.flatMap((chat): readonly { member: Member; response?: ReplayedResponse | undefined }[] => {
    const { observation, tiers } = chat;
    const members = tiers.flat();
    if (isFailedChat(observation)) {
      const isCertain = members.length === 1 || readingOf(observation).meaning.code === 'all-providers-failed';
      return isCertain ? members.map((member) => ({ member, response: responseOfProvider(observation) })) : [];
    }
    const served = members.length === 1 ? members[0] : namedMember(chat);
    if (served === undefined) return [];
    const tier = tiers.findIndex((alike) => alike.includes(served));
    const skipped = tiers.slice(0, tier).flat();
    return [{ member: served }, ...skipped.map((member) => ({ member, response: UNAVAILABLE }))];
  });
  return Object.values(groupBy(calls, ({ member }) => JSON.stringify(member))).flatMap((alike) => {
    const quoted = alike.find(({ response }) => response !== UNAVAILABLE) ?? alike[0];
    const hasWorked = alike.some(({ response }) => response === undefined);
    return quoted?.response === undefined || hasWorked ? [] : [{ ...quoted.member, response: quoted.response }];
  });
}

/** Whether a spec rejected what the provider had sent, and not what the node had made of the request. */
export function failsOnResponse(view: RunView, testCase: JudgedCase): boolean {
  const failure = specFailureOf(view, testCase);
  const observation = decisiveObservation(view, testCase);
  if (observation === undefined || readingOf(observation).author !== 'provider' || lostItsTools(view, testCase)) return false;
  return isFailedChat(observation) || (failure !== undefined && (failsOnWords(failure) || failsOnData(failure)));
}

/**
 * Returns how the providers behaved in the record: their outages, and the responses on which the specs failed.
 * @param files the lab with the team's files
 */
export function recordedProviders(view: RunView, files: LabSpec, failed: readonly JudgedCase[]): readonly RecordedProvider[] {
  const chats = recordedChats(view, files);
  const outages = outagesIn(chats);
  const isUp = (member: Member): boolean => !outages.some(({ response: _response, ...down }) => isEqual(down, member));
  function servingMember(chat: RecordedChat): Member | undefined {
    const [tier = []] = chat.tiers.map((members) => members.filter(isUp)).filter(({ length }) => length > 0);
    return namedMember(chat) ?? (tier.length === 1 ? tier[0] : undefined);
  }
  const chatOf = (key: string | undefined) => chats.filter(({ observation }) => observation.question.key === key);
  const replies = failed
    .filter((testCase) => failsOnResponse(view, testCase))
    .flatMap(({ cell, verdict }) => {
      const passing = view.cells.filter((other) => other.cell.part === cell.part && other.verdict.status === 'pass' && other.cell.node);
      const passingMembers = passing.flatMap((other) => other.verdict.evidence.flatMap(chatOf)).map(servingMember);
      return chatOf(verdict.evidence[0]).flatMap((chat) => {
        const member = servingMember(chat);
        const response = responseOfProvider(chat.observation);
        // If the same member passed elsewhere, the failure does not follow the member that the files choose.
        if (member === undefined || response === undefined || passingMembers.some((other) => isEqual(other, member))) return [];
        return [{ ...member, ...chat.condition, response }];
      });
    });
  const removeAddresses = createAddressRemover(view);
  const rules = uniqWith([...outages, ...replies], (left, right) => isEqual({ ...left, response: null }, { ...right, response: null }));
  return rules.map((rule) => ({ ...rule, response: removeAddresses(rule.response) }));
}
