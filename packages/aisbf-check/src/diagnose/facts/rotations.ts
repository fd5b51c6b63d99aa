import type { Member } from '../../contracts/contract.js';
import { responseView } from '../../contracts/http-response.js';
import { dataString, dataStrings, directChats, failedWith, isFailedCase, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';

/** A rotation appears once for each node that listed it. */
function listedRotations(view: RunView): readonly (readonly Member[])[] {
  const path = view.ctx.contract.endpoints.rotations.path;
  return [...view.seen.all()].flatMap(({ question, outcome }) => {
    if (question.kind !== 'http' || question.to.kind !== 'node' || question.path !== path) return [];
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || outcome.answer.status !== 200) return [];
    const { json } = responseView(outcome.answer);
    return json === undefined ? [] : [...view.ctx.contract.rotationsOf(json).values()];
  });
}

/** This is the fallback if no node listed its rotations. */
const rotationsFromCases = (view: RunView): readonly (readonly string[])[] =>
  directChats(view)
    .filter((chat) => dataString(chat, 'kind') === 'rotation' || dataString(chat, 'kind') === 'autoselect')
    .map((chat) => chat.factors.candidates ?? dataStrings(chat, 'candidates'));

/** Returns the declared routes that call the provider directly, so that no rotation can replace it. */
export const routesCallingDirectly = ({ ctx: { cluster, contract } }: RunView, provider: string): readonly string[] =>
  cluster.routes
    .filter(({ model }) => {
      const target = contract.parseModel(model);
      return (target?.kind === 'provider' || target?.kind === 'user-provider') && target.id === provider;
    })
    .map(({ id }) => id);

function respondersOf(testCase: JudgedCase): readonly string[] {
  const responders = dataStrings(testCase, 'responders');
  return responders.length > 0 ? responders : providersOf(testCase);
}

/** True if every declared route that may reach the provider has another provider that is not broken, and no chat over these routes failed. */
export const routesSurviveWithout = (view: RunView, provider: string, broken: ReadonlySet<string>): boolean =>
  routesCallingDirectly(view, provider).length === 0 &&
  directChats(view)
    .filter((chat) => providersOf(chat).includes(provider))
    .every((chat) => !isFailedCase(chat) && respondersOf(chat).some((other) => other !== provider && !broken.has(other)));

export const routesWithoutProvider = (view: RunView, broken: ReadonlySet<string>): readonly string[] =>
  unique(
    directChats(view).flatMap((chat) => {
      const responders = respondersOf(chat);
      return responders.length > 0 && responders.every((provider) => broken.has(provider)) ? (chat.cell.route ?? []) : [];
    }),
  );

/** True if the provider is in at least one rotation, each of its rotations has another working member, and none of these rotations failed. */
export function isCoveredByRotations(view: RunView, provider: string, broken: ReadonlySet<string>): boolean {
  const listed = listedRotations(view).map((members) => members.map((member) => member.provider));
  const rotations = (listed.length > 0 ? listed : rotationsFromCases(view)).filter((providers) => providers.includes(provider));
  const hasWorkingMember = (providers: readonly string[]): boolean => providers.some((other) => other !== provider && !broken.has(other));
  const hasFailedRotation = directChats(view).some((chat) => {
    const kind = dataString(chat, 'kind');
    if (kind !== 'rotation' && kind !== 'autoselect') return false;
    const candidates = chat.factors.candidates ?? dataStrings(chat, 'candidates');
    return candidates.includes(provider) && failedWith(chat, 'all-providers-failed', 'upstream-failed', 'internal-error', 'gateway-error');
  });
  return rotations.length > 0 && rotations.every(hasWorkingMember) && !hasFailedRotation;
}
