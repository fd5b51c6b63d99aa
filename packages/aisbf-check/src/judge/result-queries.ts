import type { BuiltInKind } from '../checks/registry.js';
import type { Identity } from '../cluster-file/cluster.js';
import type { CaseId } from '../model/case-id.js';
import type { ErrorClass } from '../model/observation.js';
import { oncePer } from '../model/once.js';
import type { Refusal } from '../model/refusal.js';
import type { Json, ProbeCode, ProbeData } from '../model/test-result.js';
import type { CheckId } from './check-ids.js';
import type { JudgedCase, RunView } from './run-view.js';

/** Reading a judged view: test cases by check and place, and the data of their results. */

type Data = BuiltInKind['data'] | ProbeData;
type Names<D> = D extends unknown ? keyof D & string : never;
type ValueOf<D, Name extends string> = D extends unknown ? (Name extends keyof D ? D[Name] : never) : never;

/** Names of the fields that some check declares with values of that type. */
type Field<V> = { [Name in Names<Data>]: Extract<ValueOf<Data, Name>, V> extends never ? never : Name }[Names<Data>];

/** Every code that a built-in check can give. */
export type ResultCode = BuiltInKind['code'] | ProbeCode;

/** The name of a field that some built-in check declares in the data of its results. */
export type DataField = Names<Data>;
export type DataValue<Name extends DataField> = ValueOf<Data, Name>;

export const hasData = (testCase: JudgedCase, name: DataField): boolean => (testCase.verdict.data[name] ?? null) !== null;

/** True if the field has one of these values. */
export const dataIs = <Name extends DataField>(testCase: JudgedCase, name: Name, ...values: readonly DataValue<Name>[]): boolean =>
  values.some((value) => value === testCase.verdict.data[name]);

export const text = (testCase: JudgedCase, name: Field<string>): string | undefined => {
  const value = testCase.verdict.data[name];
  return typeof value === 'string' ? value : undefined;
};

export const count = (testCase: JudgedCase, name: Field<number>): number => {
  const value = testCase.verdict.data[name];
  return typeof value === 'number' ? value : 0;
};

export const flag = (testCase: JudgedCase, name: Field<boolean>): boolean => testCase.verdict.data[name] === true;

export const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

export const texts = (testCase: JudgedCase, name: Field<readonly string[]>): readonly string[] => {
  const value = testCase.verdict.data[name];
  return isList(value) ? value.filter((item) => typeof item === 'string') : [];
};

export const isMap = (value: Json | undefined): value is { readonly [key: string]: Json } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const map = (testCase: JudgedCase, name: Field<object>): { readonly [key: string]: Json } => {
  const value = testCase.verdict.data[name];
  return isMap(value) ? value : {};
};

export const numberIn = (value: Json | undefined, key: string): number => {
  const found = isMap(value) ? value[key] : undefined;
  return typeof found === 'number' ? found : 0;
};

export const failed = (testCase: JudgedCase): boolean => testCase.verdict.status === 'fail';
export const passed = (testCase: JudgedCase): boolean => testCase.verdict.status === 'pass';
export const judged = (testCase: JudgedCase): boolean => failed(testCase) || passed(testCase);
export const didNotPass = (testCase: JudgedCase): boolean =>
  testCase.verdict.status !== 'pass' && testCase.verdict.status !== 'not-applicable';

/** The check of a test case is any string, because users write checks too. */
export const isOfCheck = ({ cell }: JudgedCase, ...checks: readonly CheckId[]): boolean => checks.some((check) => check === cell.check);

/** The code of a result is any string, because users' own checks have codes too. */
const hasCodeAmong = ({ verdict }: JudgedCase, codes: readonly string[]): boolean => codes.includes(verdict.code);

/** True if the result has one of these codes, whether it failed or was inconclusive. */
export const hasCode = (testCase: JudgedCase, ...codes: readonly ResultCode[]): boolean => hasCodeAmong(testCase, codes);

export const failedWith = (testCase: JudgedCase, ...codes: readonly ResultCode[]): boolean =>
  failed(testCase) && hasCodeAmong(testCase, codes);

/** True if the test case failed with the code of the other one. */
export const failsWithSameCode = (testCase: JudgedCase, other: JudgedCase): boolean =>
  failed(testCase) && testCase.verdict.code === other.verdict.code;

/** {@link failedWith} as a predicate for `filter` and `some`. */
export const failsWith =
  (...codes: readonly ResultCode[]) =>
  (testCase: JudgedCase): boolean =>
    failedWith(testCase, ...codes);

export const hasErrorClass = (testCase: JudgedCase, ...classes: readonly ErrorClass[]): boolean => dataIs(testCase, 'class', ...classes);

export const hasRefusal = (testCase: JudgedCase, ...refusals: readonly Refusal[]): boolean => dataIs(testCase, 'refusal', ...refusals);

export const refusedAs = (testCase: JudgedCase, ...refusals: readonly Refusal[]): boolean =>
  failedWith(testCase, 'refused') && hasRefusal(testCase, ...refusals);

/** A server error that no provider made: the node's own, or that of a store which it needs. */
export const isNodesOwnError = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'internal-error', 'unexpected-status') &&
  testCase.basis?.status === 500 &&
  ['node', 'store', 'unknown'].includes(testCase.basis.author);

/** Things by name, in their order; those without one are left out. */
export function groupedBy<T>(things: readonly T[], nameOf: (thing: T) => string | undefined): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const thing of things) {
    const name = nameOf(thing);
    if (name === undefined) continue;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [thing]);
    else group.push(thing);
  }
  return groups;
}

/* Rules look at every node and every check in turn: without these, each look would go over all cells again. */
const byCheck = oncePer((view: RunView) => groupedBy(view.cells, ({ cell }) => cell.check));
const byProbedNode = oncePer((view: RunView) => groupedBy(view.cells, ({ cell }) => (cell.entry === 'balancer' ? undefined : cell.node)));

const placeOf = oncePer((view: RunView) => new Map(view.cells.map(({ id }, at) => [id, at])));

/** The test cases of those names, in the order of the run. */
export function casesNamed(view: RunView, names: Iterable<CaseId>): readonly JudgedCase[] {
  const places = [...new Set(names)].flatMap((name) => placeOf(view).get(name) ?? []);
  return places.sort((a, b) => a - b).flatMap((at) => view.cells[at] ?? []);
}

/** Nodes that this run looked at (not draining, not narrowed away), in the file's order. */
export const nodesOf = oncePer((view: RunView): readonly string[] => {
  const looked = new Set(view.cells.map((testCase) => testCase.cell.node));
  return view.ctx.cluster.nodes.filter((node) => node.drain === undefined && looked.has(node.id)).map((node) => node.id);
});

export const identityOf = (view: RunView, id: string | undefined): Identity | undefined =>
  view.ctx.cluster.identities.find((identity) => identity.id === id);

export const isUser = (view: RunView, id: string | undefined): boolean => identityOf(view, id)?.kind === 'user';

/** Returns the test cases of a check. A literal id must be that of a built-in check; a variable may hold the id of a user's check. */
export const casesOf = <Id extends string>(view: RunView, check: Id & (string extends Id ? unknown : CheckId)): readonly JudgedCase[] =>
  byCheck(view).get(check) ?? [];

/** What nodes say of their own health; not: whether they serve every new connection. */
export const healthCases = oncePer((view: RunView): readonly JudgedCase[] =>
  casesOf(view, 'node-health').filter((testCase) => testCase.cell.part === undefined),
);

/** Test cases asked of that very node, not through the balancer. */
export const directCasesOn = (view: RunView, node: string): readonly JudgedCase[] => byProbedNode(view).get(node) ?? [];

/** Checks that hold the matrix's chats against limits: a chat is judged by all of them together. */
const LIMITS: readonly CheckId[] = ['latency', 'cost'];

/** Whether a test case is a chat of the matrix, or one against a limit. */
export const isChat = (testCase: JudgedCase): boolean =>
  testCase.cell.route !== undefined && isOfCheck(testCase, 'route-matrix', ...LIMITS);

/** Which chat it is, whatever check looks at it. */
const chatName = ({ cell: { node, identity, route, entry } }: JudgedCase): string => JSON.stringify([node, identity, route, entry]);

/** The matrix's chats through that entry; one that came out well and breaks a limit is the test case that says so. */
function chats(view: RunView, entry: 'direct' | 'balancer'): readonly JudgedCase[] {
  const own = casesOf(view, 'route-matrix').filter((testCase) => testCase.cell.entry === entry && testCase.cell.route !== undefined);
  const broken = LIMITS.flatMap((check) => casesOf(view, check)).filter((testCase) => failed(testCase) && testCase.cell.entry === entry);
  if (broken.length === 0) return own;
  const byChat = new Map(broken.toReversed().map((testCase) => [chatName(testCase), testCase]));
  return own.map((testCase) => (passed(testCase) ? (byChat.get(chatName(testCase)) ?? testCase) : testCase));
}

export const directChats = oncePer((view: RunView) => chats(view, 'direct'));

const directChatsByNode = oncePer((view: RunView) => groupedBy(directChats(view), ({ cell }) => cell.node));

/** The matrix's chats that were sent to that node directly. */
export const directChatsOn = (view: RunView, node: string): readonly JudgedCase[] => directChatsByNode(view).get(node) ?? [];

const probeName = ({ cell: { identity, route } }: JudgedCase): string => JSON.stringify([identity, route]);
const directChatsByRequest = oncePer((view: RunView) => groupedBy(directChats(view), probeName));

export const balancerChats = oncePer((view: RunView) => chats(view, 'balancer'));

export const responsesCase = (view: RunView): JudgedCase | undefined =>
  casesOf(view, 'balancer-parity').find((testCase) => testCase.cell.part === 'answers');

/** Of what the balancer sent to that node, as far as it is known: how much was asked, and how much failed. */
export function balancerShare(view: RunView, node: string): { readonly failed: number; readonly of: number } {
  const responses = responsesCase(view);
  const share = responses === undefined ? undefined : map(responses, 'byNode')[node];
  return { failed: numberIn(share, 'failed'), of: numberIn(share, 'of') };
}

export const reachCases = (view: RunView): readonly JudgedCase[] =>
  casesOf(view, 'balancer-parity').filter((testCase) => testCase.cell.part === 'reach');

export const acceptedCases = (view: RunView): readonly JudgedCase[] =>
  casesOf(view, 'identities').filter((testCase) => testCase.cell.part === 'accepted');

/** The same identity and route asked directly of the nodes. */
export const sameChatOnEachNode = (view: RunView, testCase: JudgedCase): readonly JudgedCase[] =>
  directChatsByRequest(view).get(probeName(testCase)) ?? [];

/** The node that answered, where the test case names one or the balancer's header did. */
export const servedNode = (testCase: JudgedCase): string | undefined =>
  testCase.cell.node ?? testCase.factors.node ?? text(testCase, 'servedNode');

/** Every provider a test case may have reached, as far as known; of a rotation that nobody could list, those that its response names. */
export const providersOf = (testCase: JudgedCase): readonly string[] => {
  const one = testCase.factors.provider ?? text(testCase, 'provider');
  if (one !== undefined) return [one];
  const candidates = testCase.factors.candidates ?? texts(testCase, 'candidates');
  if (candidates.length > 0) return candidates;
  const served = text(testCase, 'servedProvider');
  return unique([...(served === undefined ? [] : [served]), ...texts(testCase, 'failedProviders'), ...texts(testCase, 'skippedProviders')]);
};

export const unique = <T>(values: Iterable<T>): readonly T[] => [...new Set(values)];

export const plural = (n: number, word: string): string => `${n} ${n === 1 ? word : `${word.replace(/(?<=[^aeiou])y$/, 'ie')}s`}`;
