import type { CheckContext } from '../checks/core/check.js';
import { countedCases } from '../checks/duplicate-chats/subjects.js';
import { oncePer } from '../model/once.js';
import type { TestCase } from '../model/test-case.js';
import { allStepsOf } from '../specs/permissions.js';
import { specOf } from '../specs/spec-of.js';

/** Which part of a run: `index` from 1. */
export interface ShardOf {
  readonly index: number;
  readonly of: number;
}

interface Chats {
  readonly provider: string;
  /** Routes to one model send the same chats. */
  readonly model: string;
}

const chatsOf = ({ cluster, contract }: CheckContext): ReadonlyMap<string, Chats> =>
  new Map(
    cluster.routes.map(({ id, model }) => {
      const named = contract.parseModel(model);
      return [id, { provider: `${named?.kind} ${named?.id}`, model: named === undefined ? model : JSON.stringify(named) }];
    }),
  );

/** What test cases with a route are divided by. */
const routesIn = oncePer((ctx: CheckContext) => {
  const chats = chatsOf(ctx);
  // The usage rows of these chats are counted, so that nobody else may send any over the same provider.
  const counted = new Set(countedCases(ctx, '').map(({ route = '' }) => chats.get(route)?.provider));
  return new Map([...chats].filter(([, { provider }]) => !counted.has(provider)));
});

/** Test cases that one machine must judge: they are compared, or need the same chats. */
interface Group {
  readonly provider: string;
  readonly places: number[];
  requests: number;
}

/** What to divide: test cases, and the most that each can send. */
interface Divisible {
  readonly cells: readonly { readonly cell: TestCase }[];
  readonly costs: readonly { readonly requests: number }[];
}

/**
 * The chats of a model are one group, on all nodes and through the balancer: a chat through the balancer is compared with those of all nodes. So is
 * each spec that only reads. Everything else is another, for it compares nodes, or changes something that all others would see. Groups of one provider stand together.
 */
function groupsIn(ctx: CheckContext, { cells, costs }: Divisible): readonly Group[] {
  const groups = new Map<string, Group>();
  const routes = routesIn(ctx);
  for (const [place, { cell }] of cells.entries()) {
    const chats = cell.entry === undefined ? undefined : routes.get(cell.route ?? '');
    const spec = specOf(ctx.cluster, cell);
    const onlyReads = spec !== undefined && allStepsOf(spec).every(({ effect }) => effect === 'read');
    const name = onlyReads ? `spec ${spec.name}` : (chats?.model ?? '');
    const group = groups.get(name) ?? { provider: chats?.provider ?? '', places: [], requests: 0 };
    group.places.push(place);
    group.requests += costs[place]?.requests ?? 0;
    groups.set(name, group);
  }
  const rankOf = new Map([...new Set([...groups.values()].map(({ provider }) => provider))].map((provider, rank) => [provider, rank]));
  return [...groups.values()].toSorted((a, b) => (rankOf.get(a.provider) ?? 0) - (rankOf.get(b.provider) ?? 0));
}

/** So many parts at most can be made of a plan. */
export const mostShards = (ctx: CheckContext, plan: Divisible): number => groupsIn(ctx, plan).length;

/** Cuts a row of groups into parts that send about as much each. None is empty where there are enough groups. */
function cut(groups: readonly Group[], parts: number): readonly (readonly Group[])[] {
  const all: Group[][] = [[]];
  let left = groups.reduce((sum, { requests }) => sum + requests, 0);
  let own = 0;
  for (const [at, group] of groups.entries()) {
    const [part, more] = [all.at(-1) ?? [], parts - all.length];
    const share = (left + own) / (more + 1);
    const isFull = own + group.requests / 2 > share || groups.length - at <= more;
    if (part.length > 0 && more > 0 && isFull) {
      all.push([group]);
      own = 0;
    } else part.push(group);
    own += group.requests;
    left -= group.requests;
  }
  return all;
}

/**
 * The places of the test cases that are one machine's part, in order: the same for the same plan, on every machine. Few machines send chats over one
 * provider, since none knows of its failures on another.
 */
export const placesOf = (ctx: CheckContext, plan: Divisible, { index, of }: ShardOf): readonly number[] =>
  (cut(groupsIn(ctx, plan), of)[index - 1] ?? []).flatMap(({ places }) => places).sort((a, b) => a - b);
