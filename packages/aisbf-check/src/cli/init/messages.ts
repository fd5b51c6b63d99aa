import { FIRST_LOCKING_RELEASE } from '../../contracts/supported-releases.js';
import { plural } from '../../model/plural.js';
import type { BalancerResponse, DiscoveredNode, TokenResult, UserListing } from './discovery/observations.js';
import type { UpstreamProposal } from './propose-upstream.js';

export const nodeLine = ({ url, problem, providers, rotations, autoselects }: DiscoveredNode): string =>
  problem === undefined
    ? `${url}: AISBF node, ${plural(providers.length, 'provider')}, ${plural(rotations.length, 'rotation')}, ${plural(autoselects.length, 'autoselect')}`
    : `${url}: ${problem}`;

export function tokenLine(label: string, results: readonly TokenResult[]): string {
  const refusing = results.filter(({ accepted }) => !accepted);
  const ratio = `${results.length - refusing.length} of ${plural(results.length, 'node')}`;
  return [`${label}: accepted by ${ratio}`, ...refusing.map(({ url, why }) => `  ${url}: ${why}`)].join('\n');
}

export const NO_GLOBAL_TOKEN = 'The file has no global token, so a run cannot list the members of a route and keep them from a cooldown.';

export const READ_ROTATIONS = 'readRotations: true';

export const WHY_READ_ROTATIONS = `From AISBF ${FIRST_LOCKING_RELEASE} on, a gate calls a global route only if it can read which members are disabled.
Over plain HTTP it needs your permission, because an entry of a rotations.json that was written by hand can hold an API key.`;

export const UNCOMMENT_READ_ROTATIONS = `${WHY_READ_ROTATIONS.replace('\n', ' ')} To give it, uncomment the line "${READ_ROTATIONS}".`;

export const quotedList = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(', ');

export function userLine(username: string, role: string | undefined, { routes, lacksProviders }: UserListing): string {
  const ownRoutes = routes.length === 0 ? 'no route' : quotedList(routes);
  const gap = lacksProviders
    ? ". Its own providers were not read, because an administrator's listing would carry API keys over plain HTTP"
    : '';
  return `user "${username}" has ${role === undefined ? 'an unknown role' : `the role ${role}`}, and owns ${ownRoutes}${gap}`;
}

export function balancerProblem(responses: readonly BalancerResponse[]): string | undefined {
  const failed = responses.filter(({ problem }) => problem !== undefined);
  if (failed.length === 0) return undefined;
  return `${failed.length} of ${plural(responses.length, 'request')} failed (${failed[0]?.problem})`;
}

const valueLines = ({ values, nodeOf }: UpstreamProposal): readonly string[] =>
  values.toSorted().map((value) => `${value} is ${nodeOf.get(value) ?? 'unknown'}`);

export const upstreamLine = (proposal: UpstreamProposal): string => `in the header ${proposal.header}, ${valueLines(proposal).join(', ')}`;

export const upstreamLines = (proposal: UpstreamProposal): string => valueLines(proposal).join('\n');
