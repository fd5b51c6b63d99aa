import type { Contract, RunView } from 'aisbf-check/runs';
import { z } from 'zod';
import { omitUndefined } from '../../support/omit-undefined.js';
import type { SpecMember, SpecRotation } from '../../topology/spec.js';

type ListedMember = Omit<SpecMember, 'weight'> & { readonly weight?: number };

/** What the nodes listed in a recorded run. A list is empty if the run did not request it, or if the nodes rejected the request. */
export interface RecordedListings {
  readonly providers: ReturnType<Contract['providersOf']>;
  readonly rotations: ReadonlyMap<string, readonly ListedMember[]>;
  readonly autoselects: ReturnType<Contract['autoselectsOf']>;
  readonly fallbacks?: ReadonlyMap<string, string | null | undefined>;
  /** The members of rotations on any node, also on one that differs from the others. */
  readonly members?: readonly { readonly provider: string; readonly model: string }[];
}

export interface NodeListings extends RecordedListings {
  /** A list is undefined if the record does not show it. */
  readonly ids: Readonly<Record<'providers' | 'rotations' | 'autoselects', readonly string[] | undefined>>;
}

const names = z.array(z.string());
const rootSchema = z.object({ providers: names, rotations: names, autoselect: names });
const fallbacksSchema = z.record(z.string(), z.object({ fallback: z.string().nullish() }));

/** Returns the parsed body that was returned most often for a path. In a tie the longer one wins, as a faulty node tends to lack things. */
function mostCommonBody({ record }: RunView, path: string, node?: string): unknown {
  const countByBody = new Map<string, number>();
  for (const { question, outcome } of record.observations) {
    if (question.kind !== 'http' || question.method !== 'GET' || question.path !== path || outcome.kind !== 'answered') continue;
    if (node !== undefined && (question.to.kind !== 'node' || question.to.id !== node)) continue;
    const { answer } = outcome;
    const isCompleteSuccess = answer.kind === 'http' && answer.status === 200 && !answer.truncated;
    if (isCompleteSuccess) countByBody.set(answer.body, (countByBody.get(answer.body) ?? 0) + 1);
  }
  const [mostCommon] = [...countByBody].toSorted(
    ([left, leftCount], [right, rightCount]) => rightCount - leftCount || right.length - left.length,
  );
  if (mostCommon === undefined) return undefined;
  try {
    return JSON.parse(mostCommon[0]);
  } catch {
    // The body is not JSON (an HTML page, for example), so it lists nothing.
    return undefined;
  }
}

const limitSchema = z.object({ name: z.string(), max_tokens: z.int().positive().optional().catch(undefined) });
const rotationSchema = z.object({ providers: z.array(z.object({ provider_id: z.string(), models: z.array(limitSchema).catch([]) })) });

/** Only the page of a single rotation has the token limits of its members. A run may read it on one node for all. */
function withLimits(view: RunView, id: string, members: readonly ListedMember[], node?: string): readonly ListedMember[] {
  const path = `${view.ctx.contract.endpoints.rotations.path}/${encodeURIComponent(id)}`;
  const { providers = [] } = rotationSchema.safeParse(mostCommonBody(view, path, node) ?? mostCommonBody(view, path)).data ?? {};
  return members.map((member) => {
    const models = providers.filter(({ provider_id }) => provider_id === member.provider).flatMap((entry) => entry.models);
    return { ...member, ...omitUndefined({ maxTokens: models.find(({ name }) => name === member.model)?.max_tokens }) };
  });
}

/** A member that names no model is not listed, so a rotation without members says nothing and is left out. */
export function listedRotations({ rotations }: RecordedListings): readonly SpecRotation[] {
  const inLab = ({ provider, model, weight = 1, maxTokens }: ListedMember) => ({
    provider,
    model,
    weight,
    ...omitUndefined({ maxTokens }),
  });
  return [...rotations].filter(([, members]) => members.length > 0).map(([id, members]) => ({ id, members: members.map(inLab) }));
}

export function listedModels(view: RunView, node: string): readonly string[] {
  const { contract } = view.ctx;
  return contract.modelIdsOf(mostCommonBody(view, contract.endpoints.models.path, node));
}

/** Without a node, it returns what most nodes listed. */
export function listingsOfNode(view: RunView, node?: string): NodeListings {
  const { contract } = view.ctx;
  const read = <T>(endpoint: keyof NodeListings['ids'], parse: (json: unknown) => ReadonlyMap<string, T>) => {
    const { path, schema } = contract.endpoints[endpoint];
    const body = mostCommonBody(view, path, node);
    const items = parse(body);
    return { body, items, ids: schema.safeParse(body).success ? [...items.keys()] : undefined };
  };
  const providers = read('providers', contract.providersOf);
  const rotations = read('rotations', contract.rotationsOf);
  const autoselects = read('autoselects', contract.autoselectsOf);
  const root = rootSchema.safeParse(mostCommonBody(view, '/', node)).data;
  return {
    providers: providers.items,
    rotations: new Map([...rotations.items].map(([id, members]) => [id, withLimits(view, id, members, node)])),
    autoselects: autoselects.items,
    fallbacks: new Map(Object.entries(fallbacksSchema.safeParse(autoselects.body).data ?? {}).map(([id, { fallback }]) => [id, fallback])),
    ids: {
      providers: root?.providers ?? providers.ids,
      rotations: rotations.ids ?? root?.rotations,
      autoselects: autoselects.ids ?? root?.autoselect,
    },
  };
}

/** Returns every provider and route that some node listed, in the form that most nodes have. */
export function recordedListings(view: RunView): RecordedListings {
  const usual = listingsOfNode(view);
  const all = [usual, ...view.ctx.cluster.nodes.map(({ id }) => listingsOfNode(view, id)), usual];
  return {
    providers: new Map(all.flatMap(({ providers }) => [...providers])),
    rotations: new Map(all.flatMap(({ rotations }) => [...rotations])),
    autoselects: new Map(all.flatMap(({ autoselects }) => [...autoselects])),
    fallbacks: new Map(all.flatMap(({ fallbacks = [] }) => [...fallbacks])),
    members: all.flatMap(({ rotations }) => [...rotations.values()].flat()),
  };
}
