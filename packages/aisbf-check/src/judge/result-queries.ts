import { uniq } from 'es-toolkit';
import type { BuiltInKind } from '../checks/registry.js';
import type { Identity } from '../cluster-file/cluster.js';
import { isNestedRoute } from '../engine/probes/chat.js';
import type { CaseId } from '../model/case-id.js';
import { isJsonList, isJsonObject } from '../model/json-value.js';
import type { ErrorClass } from '../model/observation.js';
import { memoizePerObject } from '../model/once.js';
import type { Refusal } from '../model/refusal.js';
import type { Json, ProbeCode, ProbeData } from '../model/test-result.js';
import type { CheckId } from './check-ids.js';
import type { JudgedCase, RunView } from './run-view.js';

type Data = BuiltInKind['data'] | ProbeData;
/** The field names of all members of a union. */
type Names<D> = D extends unknown ? keyof D & string : never;
/** The types that a field has in the members of a union. */
type ValueOf<D, Name extends string> = D extends unknown ? (Name extends keyof D ? D[Name] : never) : never;

/** The names of the data fields that some check declares with values of type `V`. */
type Field<V> = { [Name in Names<Data>]: Extract<ValueOf<Data, Name>, V> extends never ? never : Name }[Names<Data>];

/** Every code that a built-in check can give. */
export type ResultCode = BuiltInKind['code'] | ProbeCode;

/** The name of a field that some built-in check declares in the data of its results. */
export type DataField = Names<Data>;
export type DataValue<Name extends DataField> = ValueOf<Data, Name>;

export const hasDataField = (judged: JudgedCase, name: DataField): boolean => (judged.result.data[name] ?? null) !== null;

export const dataFieldIs = <Name extends DataField>(judged: JudgedCase, name: Name, ...values: readonly DataValue<Name>[]): boolean =>
  values.some((value) => value === judged.result.data[name]);

export const dataString = (judged: JudgedCase, name: Field<string>): string | undefined => {
  const value = judged.result.data[name];
  return typeof value === 'string' ? value : undefined;
};

export const dataNumber = (judged: JudgedCase, name: Field<number>): number => {
  const value = judged.result.data[name];
  return typeof value === 'number' ? value : 0;
};

export const dataFlag = (judged: JudgedCase, name: Field<boolean>): boolean => judged.result.data[name] === true;

export const dataStrings = (judged: JudgedCase, name: Field<readonly string[]>): readonly string[] => {
  const value = judged.result.data[name];
  return isJsonList(value) ? value.filter((item) => typeof item === 'string') : [];
};

export const dataObject = (judged: JudgedCase, name: Field<object>): { readonly [key: string]: Json } => {
  const value = judged.result.data[name];
  return isJsonObject(value) ? value : {};
};

export const numberAtKey = (value: Json | undefined, key: string): number => {
  const found = isJsonObject(value) ? value[key] : undefined;
  return typeof found === 'number' ? found : 0;
};

export const isFailedCase = (judged: JudgedCase): boolean => judged.result.status === 'fail';
export const isPassedCase = (judged: JudgedCase): boolean => judged.result.status === 'pass';
export const isConclusive = (judged: JudgedCase): boolean => isFailedCase(judged) || isPassedCase(judged);
export const didNotPass = (judged: JudgedCase): boolean => judged.result.status !== 'pass' && judged.result.status !== 'not-applicable';

export const isOfCheck = ({ test }: JudgedCase, ...checks: readonly CheckId[]): boolean => checks.some((check) => check === test.check);

/** Accepts any strings as codes, because users' own checks have codes too. */
const hasCodeAmong = ({ result }: JudgedCase, codes: readonly string[]): boolean => codes.includes(result.code);

/** True if the result has one of these codes, whether it failed or was inconclusive. */
export const hasCode = (judged: JudgedCase, ...codes: readonly ResultCode[]): boolean => hasCodeAmong(judged, codes);

export const failedWith = (judged: JudgedCase, ...codes: readonly ResultCode[]): boolean =>
  isFailedCase(judged) && hasCodeAmong(judged, codes);

export const failsWithSameCode = (judged: JudgedCase, other: JudgedCase): boolean =>
  isFailedCase(judged) && judged.result.code === other.result.code;

/** {@link failedWith} as a predicate for `filter` and `some`. */
export const failsWith =
  (...codes: readonly ResultCode[]) =>
  (judged: JudgedCase): boolean =>
    failedWith(judged, ...codes);

export const hasErrorClass = (judged: JudgedCase, ...classes: readonly ErrorClass[]): boolean => dataFieldIs(judged, 'class', ...classes);

export const hasRefusal = (judged: JudgedCase, ...refusals: readonly Refusal[]): boolean => dataFieldIs(judged, 'refusal', ...refusals);

export const wasRejectedAs = (judged: JudgedCase, ...refusals: readonly Refusal[]): boolean =>
  failedWith(judged, 'refused') && hasRefusal(judged, ...refusals);

/** True for a server error whose sender (`basis.author`) is the node or a store that the node needs, and not a provider. */
export const isNodesOwnError = (judged: JudgedCase): boolean =>
  failedWith(judged, 'internal-error', 'unexpected-status') &&
  judged.basis?.status === 500 &&
  ['node', 'store', 'unknown'].includes(judged.basis.author);

/** Groups items like `groupBy`, but into a map, and without those whose key is undefined. */
export function mapByKnownKey<T>(items: readonly T[], keyOf: (item: T) => string | undefined): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (key === undefined) continue;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

// The diagnosis queries every node and every check in turn, so these indexes avoid repeated scans of all test cases.
const byCheck = memoizePerObject((view: RunView) => mapByKnownKey(view.cases, ({ test }) => test.check));
const byProbedNode = memoizePerObject((view: RunView) =>
  mapByKnownKey(view.cases, ({ test }) => (test.entry === 'balancer' ? undefined : test.node)),
);

const indexById = memoizePerObject((view: RunView) => new Map(view.cases.map(({ id }, index) => [id, index])));

/** Returns the test cases with these ids, in the order of the run. */
export function casesWithIds(view: RunView, ids: Iterable<CaseId>): readonly JudgedCase[] {
  const indexes = [...new Set(ids)].flatMap((id) => indexById(view).get(id) ?? []);
  return indexes.sort((a, b) => a - b).flatMap((index) => view.cases[index] ?? []);
}

/** Returns the nodes that this run probed (neither draining nor filtered out), in the order of the cluster file. */
export const probedNodesOf = memoizePerObject((view: RunView): readonly string[] => {
  const probed = new Set(view.cases.map((judged) => judged.test.node));
  return view.ctx.cluster.nodes.filter((node) => node.drain === undefined && probed.has(node.id)).map((node) => node.id);
});

export const identityOf = (view: RunView, id: string | undefined): Identity | undefined =>
  view.ctx.cluster.identities.find((identity) => identity.id === id);

export const isUser = (view: RunView, id: string | undefined): boolean => identityOf(view, id)?.kind === 'user';

/** Returns the test cases of a check. The type of `check` rejects a misspelled literal id, but accepts any string variable. */
export const casesOfCheck = <Id extends string>(
  view: RunView,
  check: Id & (string extends Id ? unknown : CheckId),
): readonly JudgedCase[] => byCheck(view).get(check) ?? [];

/** Returns the test cases of the nodes' health endpoint. The test cases with a `part` test new connections, and are left out. */
export const healthCases = memoizePerObject((view: RunView): readonly JudgedCase[] =>
  casesOfCheck(view, 'node-health').filter((judged) => judged.test.part === undefined),
);

export const directCasesOn = (view: RunView, node: string): readonly JudgedCase[] => byProbedNode(view).get(node) ?? [];

/** The check `route-matrix` sends a chat to every route on every node. These checks compare the same chats with the user's limits. */
const LIMIT_CHECKS: readonly CheckId[] = ['latency', 'cost'];

export const isChat = (judged: JudgedCase): boolean =>
  judged.test.route !== undefined && isOfCheck(judged, 'route-matrix', ...LIMIT_CHECKS);

const chatKey = ({ test: { node, identity, route, entry } }: JudgedCase): string => JSON.stringify([node, identity, route, entry]);

/**
 * Returns the chats of `route-matrix` that went directly to the nodes, or those that went through the balancer.
 * If a chat succeeded but exceeded a limit, the failed test case of that limit takes its place.
 */
function chats(view: RunView, entry: 'direct' | 'balancer'): readonly JudgedCase[] {
  const matrixChats = casesOfCheck(view, 'route-matrix').filter((judged) => judged.test.entry === entry && judged.test.route !== undefined);
  const overLimit = LIMIT_CHECKS.flatMap((check) => casesOfCheck(view, check)).filter(
    (judged) => isFailedCase(judged) && judged.test.entry === entry,
  );
  if (overLimit.length === 0) return matrixChats;
  // The list is reversed so that the first exceeded limit of a chat wins.
  const overLimitByChat = new Map(overLimit.toReversed().map((judged) => [chatKey(judged), judged]));
  return matrixChats.map((judged) => (isPassedCase(judged) ? (overLimitByChat.get(chatKey(judged)) ?? judged) : judged));
}

export const directChats = memoizePerObject((view: RunView) => chats(view, 'direct'));

const directChatsByNode = memoizePerObject((view: RunView) => mapByKnownKey(directChats(view), ({ test }) => test.node));

export const directChatsOn = (view: RunView, node: string): readonly JudgedCase[] => directChatsByNode(view).get(node) ?? [];

const identityAndRouteKey = ({ test: { identity, route } }: JudgedCase): string => JSON.stringify([identity, route]);
const directChatsByIdentityAndRoute = memoizePerObject((view: RunView) => mapByKnownKey(directChats(view), identityAndRouteKey));

export const balancerChats = memoizePerObject((view: RunView) => chats(view, 'balancer'));

/** Returns the test case that sends a series of read requests through the balancer and counts the responses. */
export const balancerReadsCase = (view: RunView): JudgedCase | undefined =>
  casesOfCheck(view, 'balancer-parity').find((judged) => judged.test.part === 'answers');

/** Returns how many of the balancer's requests are known to have gone to the node, and how many of those failed. */
export function balancerRequestCountsOf(view: RunView, node: string): { readonly failed: number; readonly of: number } {
  const readsCase = balancerReadsCase(view);
  const nodeCounts = readsCase === undefined ? undefined : dataObject(readsCase, 'byNode')[node];
  return { failed: numberAtKey(nodeCounts, 'failed'), of: numberAtKey(nodeCounts, 'of') };
}

export const balancerReachCases = (view: RunView): readonly JudgedCase[] =>
  casesOfCheck(view, 'balancer-parity').filter((judged) => judged.test.part === 'reach');

export const tokenAcceptanceCases = (view: RunView): readonly JudgedCase[] =>
  casesOfCheck(view, 'identities').filter((judged) => judged.test.part === 'accepted');

export const sameChatOnEachNode = (view: RunView, judged: JudgedCase): readonly JudgedCase[] =>
  directChatsByIdentityAndRoute(view).get(identityAndRouteKey(judged)) ?? [];

/** Returns the node that served the test case, if the test case or the balancer's header names it. */
export const servingNodeOf = (judged: JudgedCase): string | undefined =>
  judged.test.node ?? judged.factors.node ?? dataString(judged, 'servedNode');

/** Nodes list an inner route as a provider called `rotation` or `autoselect`. */
export const withoutInnerRoutes = (providers: readonly string[]): readonly string[] => providers.filter((one) => !isNestedRoute(one));

/** Returns every provider that a test case may have reached. If the route's providers are unknown, it returns those named in the response. */
export const providersOf = (judged: JudgedCase): readonly string[] => {
  const provider = judged.factors.provider ?? dataString(judged, 'provider');
  if (provider !== undefined) return [provider];
  const candidates = withoutInnerRoutes(judged.factors.candidates ?? dataStrings(judged, 'candidates'));
  if (candidates.length > 0) return candidates;
  const served = dataString(judged, 'servedProvider');
  return uniq([
    ...(served === undefined ? [] : [served]),
    ...dataStrings(judged, 'failedProviders'),
    ...dataStrings(judged, 'skippedProviders'),
  ]);
};
