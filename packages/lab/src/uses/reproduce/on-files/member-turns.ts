import { parseModel } from 'aisbf-check/runs';
import { groupBy, maxBy, uniq } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import type { ProviderCall } from '../../../components/replay/assumed-answer.js';
import { isChat } from '../../../components/replay/request-changes.js';
import { delegationKind } from '../../../team-files/aisbf-config/route-members.js';
import { promptOf } from '../../../team-files/cluster-file/expected-responses.js';
import { modelCallsInSpecs, type Spec } from '../../../team-files/cluster-file/spec-calls.js';
import { type LabSpec, routesOfNode, type SpecMember } from '../../../topology/spec.js';

type Routes = ReturnType<typeof routesOfNode>;
type Member = Pick<SpecMember, 'provider' | 'model'>;
type Call = Pick<ProviderCall, 'sent' | 'node' | 'provider' | 'model'>;

interface Route {
  readonly kind: 'rotation' | 'autoselect';
  readonly id: string;
}

/** A chat of a spec that goes to a rotation or an autoselect. */
export interface RoutedChat {
  readonly route: Route;
  readonly prompt: string;
  readonly identities: readonly string[];
}

export const routedChats = (specs: readonly Spec[]): readonly RoutedChat[] =>
  modelCallsInSpecs(specs).flatMap(({ model, messages, identities }) => {
    const route = parseModel(model);
    const isRouted = messages.length > 0 && (route?.kind === 'rotation' || route?.kind === 'autoselect');
    return isRouted ? [{ route: { kind: route.kind, id: route.id }, prompt: promptOf(messages), identities }] : [];
  });

interface Turns {
  /** The members of the highest weight, with those of inner routes. */
  readonly members: readonly Member[];
  /** After this many chats through a node, each member has had its turn, even if the node skips those of a higher weight. */
  readonly chats: number;
}

function turnsOf(routes: Routes, { kind, id }: Route, hasReceived: (member: Member) => boolean, outer: readonly string[] = []): Turns {
  if (outer.includes(`${kind}/${id}`)) return { members: [], chats: 1 };
  const enter = (inner: Route): Turns => turnsOf(routes, inner, hasReceived, [...outer, `${kind}/${id}`]);
  const longest = (all: readonly Turns[]): number => Math.max(1, ...all.map(({ chats }) => chats));
  if (kind === 'autoselect') {
    const { choices = [], fallback = [] } = routes.autoselects.find((autoselect) => autoselect.id === id) ?? {};
    const offered = uniq([choices, fallback].flat()).map((rotation) => enter({ kind: 'rotation', id: rotation }));
    // The selection model takes the same rotation each time.
    const taken = offered.filter(({ members }) => members.some(hasReceived));
    return { members: (taken.length > 0 ? taken : offered).flatMap(({ members }) => members), chats: longest(offered) };
  }
  const turnsOfMember = (member: Member): Turns => {
    const innerKind = delegationKind(member.provider);
    return innerKind === undefined ? { members: [member], chats: 1 } : enter({ kind: innerKind, id: member.model.trim() });
  };
  const { members = [] } = routes.rotations.find((rotation) => rotation.id === id) ?? {};
  const tiers = uniq(members.map(({ weight }) => weight))
    .toSorted((left, right) => right - left)
    .map((tier) => members.filter(({ weight }) => weight === tier).map(turnsOfMember))
    .map((tier): Turns => ({ members: tier.flatMap((turns) => turns.members), chats: tier.length * longest(tier) }));
  return { members: tiers[0]?.members ?? [], chats: longest(tiers) };
}

/** Returns after how many chats through one node each member of the specs' routes has had its turn. */
export function chatsPerRound(lab: LabSpec, specs: readonly Spec[]): number {
  const turns = lab.nodes.flatMap(({ id }) => routedChats(specs).map(({ route }) => turnsOf(routesOfNode(lab, id), route, () => false)));
  return Math.max(1, ...turns.map(({ chats }) => chats));
}

/** A direct chat with a member lacks the rotation's settings, so it does not count as that member's turn. */
function promptOfCall({ sent }: Call, chats: readonly RoutedChat[]): string | undefined {
  if (!isChat(sent) || parseModel(readCompletion(sent).model)?.kind === 'provider') return undefined;
  // A later chat of a conversation repeats the earlier prompts.
  const { text } = readCompletion({ messages: [sent['messages']].flat().slice(-1) });
  const prompts = chats.map(({ prompt }) => prompt).filter((prompt) => text.includes(prompt));
  return maxBy(prompts, ({ length }) => length);
}

export interface SpecRuns {
  readonly chats: readonly RoutedChat[];
  /** The calls of all runs so far. */
  readonly calls: readonly Call[];
  readonly count: number;
  /** Whether a run may reach any node. */
  readonly usesBalancer: boolean;
}

/** A member of the highest weight that has not received one of the spec's chats. */
export interface MissedMember extends Member {
  /** False if so many chats have passed it by that the node evidently skips it. */
  readonly mayGetTurn: boolean;
}

export function missedMembers(files: LabSpec, { chats, calls, count, usesBalancer }: SpecRuns): readonly MissedMember[] {
  const prompts = calls.map((call) => promptOfCall(call, chats));
  return chats.flatMap(({ route, prompt }) => {
    const ofChat = calls.filter((_call, index) => prompts[index] === prompt);
    if (ofChat.length === 0) return [];
    const nodes = usesBalancer ? files.nodes.map(({ id }) => id) : uniq(ofChat.map(({ node }) => node));
    // Nodes with the same files treat a member alike, so one of them is enough.
    const groups = Object.values(groupBy(nodes, (node) => files.nodeRoutes?.findIndex((own) => own.node === node) ?? -1));
    return groups.flatMap((alike) => {
      const routes = routesOfNode(files, alike[0] ?? '');
      const received = ofChat.filter(({ node }) => alike.includes(node));
      // The lab cannot tell apart two providers with the same host and model.
      const keyOf = ({ provider, model }: Member) => `${routes.providers.find(({ id }) => id === provider)?.host ?? provider}/${model}`;
      const hasReceived = (member: Member): boolean => received.some((call) => keyOf(call) === keyOf(member));
      const turns = turnsOf(routes, route, hasReceived);
      // Several chats also need the runs that only show that their turns must be shifted.
      const runs = turns.chats * Math.min(chats.length, 2);
      const chatsAt = (node: string): number => uniq(received.filter((call) => call.node === node).map(({ sent }) => sent)).length;
      const mayGetTurn = count < runs * (alike.some((node) => chatsAt(node) >= runs) ? 1 : files.nodes.length);
      return turns.members.filter((member) => !hasReceived(member)).map(({ provider, model }) => ({ provider, model, mayGetTurn }));
    });
  });
}
