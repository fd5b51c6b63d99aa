import { ONLY_USER } from '../../../tools/sim/harm/files.js';
import { type Behaviour, nodeIdsOf, providerOf, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { pickerOf, randomOf } from '../../../tools/sim/world/draw.js';

const PROVIDERS = ['oak', 'elm', 'fir'];

const failsEveryChat = ({ member, gives, ifPromptHas }: Behaviour): boolean =>
  providerOf(member) === 'oak' && gives !== 'wrong' && ifPromptHas === undefined;

export interface Drawn {
  readonly scenario: Scenario;
  /** Set if `docs/reference/limits.md` lists this shape as a gap. */
  readonly exemption: string | undefined;
}

/** Draws a cluster with one or two faults that last from before a gate. */
export function drawBrokenCluster(seed: number): Drawn {
  const pick = pickerOf(randomOf(seed, 7));
  const nodes = pick(1, 2, 3, 3);
  const weights = pick([10, 5], [10, 5, 5], [10, 10], [10, 10], [10, 10, 10], [10, 10, 5]);
  const names = pick('distinct', 'distinct', 'equal', 'one provider twice');
  const members = weights.map((_, index) => {
    const provider = PROVIDERS[names === 'one provider twice' ? Math.max(0, index - 1) : index];
    return `${provider}/big${names === 'equal' ? '' : index}`;
  });
  const [stream, count, hasToken, isBusy] = [
    pick(true, false, false),
    pick(1, 2, 3),
    pick(true, true, true, false),
    pick(true, false, false),
  ];
  const form = pick('specs', 'specs', 'specs', 'specs', 'autoselect', 'steps', 'routes');
  const model = form === 'autoselect' ? 'autoselect/desk' : 'rotation/shop';
  const as = hasToken ? pick('ops', 'admin') : 'admin';
  const prompts = Array.from({ length: count }, (_, index) => `${QUESTION} Case ${index + 1}.`);

  const scope = () => ({
    member: pick(members[0] ?? '', ...members.slice(1)),
    ...pick({}, { nodes: [pick('n1', ...nodeIdsOf({ nodes }).slice(1))] }),
    ...(stream && pick({}, { onlyInStreams: true })),
  });
  const forSpecs = () => ({ ifPromptHas: pick(QUESTION, `Case ${count}`) });
  const wrong = (): Behaviour => ({ ...scope(), ...forSpecs(), gives: 'wrong' });
  const error = (): Behaviour => ({ ...scope(), ...pick<object>({}, forSpecs()), gives: pick(400, 401, 404, 429, 500, 500) });
  const behaviours = pick([wrong], [wrong], [error], [error, wrong], [error, error]).map((fault) => fault());

  // Without a global token, a run cannot rule out a provider that a stream would harm.
  const force = stream && !hasToken ? { forceStream: true } : {};
  const expect = { content: { contains: 'at seven' } };
  const steps = prompts.map((prompt) => ({ chat: { model, prompt, stream }, ...force, expect }));
  const routes = prompts.map((prompt, index) => ({
    id: `shop-${index}`,
    model,
    identities: [as],
    ...force,
    expect: { prompt, content: 'at seven', streaming: stream },
  }));
  const ofForm: Record<string, readonly object[]> = { steps: [{ name: 'a conversation', as, steps }], routes: [] };
  const specs = ofForm[form] ?? specsOn(model, count, { as, ...force }, { stream });
  const scenario: Scenario = {
    seed,
    nodes,
    behaviours,
    specs,
    balancer: pick('none', 'none', 'plain'),
    rotations: { shop: Object.fromEntries(members.map((member, index) => [member, weights[index] ?? 0])), other: { 'ash/small': 1 } },
    ...(form === 'autoselect' && { autoselects: { desk: ['shop', 'other'] } }),
    file: { ...(!hasToken && ONLY_USER), ...(form === 'routes' && { routes }) },
    applications: isBusy ? [{ model, everyMs: 3000 }] : [],
    clientRequests: prompts.map((prompt) => ({ model, prompt, stream })),
  };
  const needsRepeats = stream || form === 'autoselect' || !hasToken;
  const exemptions = {
    'members that responses do not tell apart, beside a busy application': isBusy && needsRepeats && (names === 'equal' || !hasToken),
    'two models of one provider, of which one fails every chat': names === 'one provider twice' && behaviours.some(failsEveryChat),
  };
  return { scenario, exemption: Object.entries(exemptions).find(([, applies]) => applies)?.[0] };
}
