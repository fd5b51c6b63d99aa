import { uniqBy } from 'es-toolkit';
import { pickerOf, randomOf } from '../world/draw.js';
import {
  type Application,
  appliesTo,
  type Behaviour,
  nodeIdsOf,
  providerOf,
  QUESTION,
  type Rotation,
  type Scenario,
  specsOn,
} from './scenario.js';

export type Picker = ReturnType<typeof pickerOf>;

const FAST_ROUTE = 'rotation/fast';

export const mainRouteOf = ({ autoselects }: Scenario): string => (autoselects ? 'autoselect/desk' : 'rotation/shop');

export function pickOf(pick: Picker, [first = '', ...others]: readonly string[]): string {
  return pick(first, ...others);
}

/** A provider that is drawn twice has two models. */
function drawMembers(pick: Picker): readonly string[] {
  const providers = pick(
    ['oak', 'elm'],
    ['oak', 'elm', 'fir'],
    ['oak', 'oak'],
    ['oak', 'oak'],
    pick(['oak', 'oak', 'elm'], ['oak', 'elm', 'oak'], ['elm', 'oak', 'oak']),
  );
  const haveEqualNames = pick(true, false);
  return providers.map((id, index) => `${id}/${haveEqualNames ? '' : `${id}-`}${providers.indexOf(id) === index ? 'large' : 'small'}`);
}

function drawRotations(pick: Picker, members: readonly string[]): Scenario['rotations'] {
  const preferred = pick(1, 2, members.length, members.length);
  const weighted = members.map((member, index) => [member, index < preferred ? 10 : 5] as const);
  const part = (from: number, to?: number) => Object.fromEntries(weighted.slice(from, to));
  return pick<Scenario['rotations']>(
    { shop: part(0) },
    { shop: part(0) },
    { shop: { 'rotation/inner': 1 }, inner: part(0) },
    pick(
      { shop: { 'rotation/inner': 10, ...part(-1) }, inner: part(0, -1) },
      { shop: { ...part(0, 1), 'rotation/inner': pick(10, 5) }, inner: part(1) },
    ),
  );
}

function drawBehaviour(pick: Picker, members: readonly string[], nodes: readonly string[]): Behaviour {
  const member = pickOf(pick, members);
  const gives = pick<Behaviour['gives']>(400, 401, 404, 500, 500, 'cut');
  const oneNode = { nodes: [pickOf(pick, nodes)] };
  if (gives === 'cut') return { member: providerOf(member), gives, ...oneNode };
  return { member, gives, ...pick<Partial<Behaviour>>({}, oneNode), ...pick({}, { ifPromptHas: QUESTION }) };
}

/** What a scenario has beyond one route with one broken member, on two or three nodes. */
interface Additions {
  readonly nodes?: number | undefined;
  /** The route `rotation/fast` has a further model of the same providers, and an application of its own. */
  readonly fastRoute?: { readonly specs: number; readonly isBusy: boolean; readonly laterWeight: number } | undefined;
  readonly streams?: boolean;
  readonly breaksWholeProvider?: boolean;
  /** A rotation retries 410 and 413, which then replace the rejections 404 and 400. */
  readonly hasRareStatus?: boolean;
  /** Draws a second fault. */
  readonly pickSecondFault?: Picker | undefined;
}

/** The additions have a random stream of their own, so that a seed without them keeps its scenario. */
function drawAdditions(seed: number): Additions {
  const pick = pickerOf(randomOf(seed, 7));
  const fastRoute = { specs: pick(0, 1, 3), isBusy: pick(true, false), laterWeight: pick(10, 10, 5) };
  return {
    nodes: pick(undefined, undefined, undefined, undefined, 1, 4),
    fastRoute: pick(fastRoute, fastRoute, undefined),
    streams: pick(false, false, false, true),
    breaksWholeProvider: pick(false, false, false, true),
    hasRareStatus: pick(false, false, false, true),
    pickSecondFault: pick(undefined, undefined, undefined, pick),
  };
}

const RARE_STATUSES = new Map<Behaviour['gives'], number>([
  [400, 413],
  [404, 410],
]);

const varied = ({ member, gives, ...scope }: Behaviour, { breaksWholeProvider, hasRareStatus }: Additions): Behaviour => ({
  member: breaksWholeProvider ? providerOf(member) : member,
  gives: (hasRareStatus ? RARE_STATUSES.get(gives) : undefined) ?? gives,
  ...scope,
});

function fastRotationOf(members: readonly string[], laterWeight: number): Rotation {
  const models = uniqBy(members, providerOf).map((member) => member.replace('large', 'mini'));
  return Object.fromEntries(models.map((model, index) => [model, index === 0 ? 10 : laterWeight]));
}

/** Draws a route with a broken member. Applications call that route unless it is idle, and a model of that provider wherever it works. */
export function drawScenario(seed: number, additions = drawAdditions(seed)): Scenario {
  const { fastRoute, pickSecondFault } = additions;
  const pick = pickerOf(randomOf(seed, 0));
  const usualNodes = pick(2, 3, 3);
  const nodes = additions.nodes ?? usualNodes;
  const nodeIds = nodeIdsOf({ nodes });
  const members = drawMembers(pick);
  const fast = fastRoute && fastRotationOf(members, fastRoute.laterWeight);
  const rotations = { ...drawRotations(pick, members), ...(fast && { fast }) };
  const broken = varied(drawBehaviour(pick, members, nodeIds), additions);
  const behaviours = pickSecondFault
    ? [broken, drawBehaviour(pickSecondFault, [...members, ...Object.keys(fast ?? {})], nodeIds)]
    : [broken];
  const chatMs = pick(300, 1000, 1000, 3000);
  const isAutoselect = pick(false, false, false, false, true);
  const route = isAutoselect ? 'autoselect/desk' : 'rotation/shop';
  // An autoselect calls two models for each request.
  const everyMs = chatMs * (isAutoselect ? 2 : 1) * pick(1, 1, 3);
  const onRoute = { model: route, asksLikeSpecs: pick(true, true, false) };
  const direct = members
    .filter((member) => providerOf(member) === providerOf(broken.member))
    .map((model) => ({
      model,
      nodes: nodeIds.filter((node) => !behaviours.some((behaviour) => appliesTo(behaviour, model, node, ''))),
      ...pick({}, {}, { everyMs: 6 * chatMs }),
    }))
    .filter((application) => application.nodes.length > 0)
    .toSorted((a, b) => b.nodes.length - a.nodes.length)
    .slice(0, 1);
  const ifIdle = direct.length > 0 ? [] : [onRoute];
  // A node serves one chat at a time, so a single one would never catch up with the traffic for two.
  const ifBusy = [{ ...onRoute, everyMs: nodes === 1 ? 2 * everyMs : everyMs }];
  const onFastRoute = fastRoute ? [{ model: FAST_ROUTE, ...(fastRoute.isBusy && { everyMs: 6 * chatMs }) }] : [];
  // On a route in use, the application's own request starts the cooldown after such an error. An idle route shows more.
  const isRetried = broken.gives === 'cut' || [410, 413, 500].includes(Number(broken.gives));
  const balancer = pick('none', 'none', 'plain', 'names-node');
  const specs = specsOn(route, pick(1, 1, 2, 3, 5, 10, 20), { as: pick('ops', 'admin') }, additions.streams ? { stream: true } : {});
  const fastSpecs = specsOn(FAST_ROUTE, fastRoute?.specs ?? 0).map((spec, index) => ({ ...spec, name: `fast question ${index + 1}` }));
  return {
    seed,
    nodes,
    rotations,
    ...(isAutoselect && { autoselects: { desk: ['shop'] } }),
    behaviours,
    chatMs,
    balancer,
    specs: [...specs, ...fastSpecs],
    applications: [...pick<readonly Application[]>(ifIdle, [onRoute], ifBusy, isRetried ? ifIdle : ifBusy), ...direct, ...onFastRoute],
  };
}
