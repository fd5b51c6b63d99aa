import { pickerOf, randomOf } from '../world/draw.js';
import { type Application, appliesTo, type Behaviour, nodeIdsOf, providerOf, QUESTION, type Scenario, specsOn } from './scenario.js';

type Picker = ReturnType<typeof pickerOf>;

function pickOf(pick: Picker, [first = '', ...others]: readonly string[]): string {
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

/** Draws a route with one broken member. Applications call that route unless it is idle, and a model of that provider wherever it works. */
export function drawScenario(seed: number): Scenario {
  const pick = pickerOf(randomOf(seed, 0));
  const nodes = pick(2, 3, 3);
  const nodeIds = nodeIdsOf({ nodes });
  const members = drawMembers(pick);
  const rotations = drawRotations(pick, members);
  const broken = drawBehaviour(pick, members, nodeIds);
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
      nodes: nodeIds.filter((node) => !appliesTo(broken, model, node, '')),
      ...pick({}, {}, { everyMs: 6 * chatMs }),
    }))
    .filter((application) => application.nodes.length > 0)
    .toSorted((a, b) => b.nodes.length - a.nodes.length)
    .slice(0, 1);
  const ifIdle = direct.length > 0 ? [] : [onRoute];
  const ifBusy = [{ ...onRoute, everyMs }];
  // On a route in use, the application's own request starts the cooldown after such an error. An idle route shows more.
  const isRetried = broken.gives === 500 || broken.gives === 'cut';
  return {
    seed,
    nodes,
    rotations,
    ...(isAutoselect && { autoselects: { desk: ['shop'] } }),
    behaviours: [broken],
    chatMs,
    balancer: pick('none', 'none', 'plain', 'names-node'),
    specs: specsOn(route, pick(1, 1, 2, 3, 5, 10, 20), { as: pick('ops', 'admin') }),
    applications: [...pick<readonly Application[]>(ifIdle, [onRoute], ifBusy, isRetried ? ifIdle : ifBusy), ...direct],
  };
}
