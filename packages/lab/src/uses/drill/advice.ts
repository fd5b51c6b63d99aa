/** Explains a failed cell from the files. Where they show no cause, there is no advice. */
import { parseModel } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { didYouMean } from '../../support/choose-by-id.js';
import { hasDoubledPath } from '../../team-files/aisbf-config/endpoint-paths.js';
import { isDisabled } from '../../team-files/aisbf-config/route-members.js';
import { hasQuirk } from '../../topology/has-quirk.js';
import { type LabSpec, routesOfNode } from '../../topology/spec.js';
import { hasChat, modelsOf, type Spec } from './drill-specs.js';
import { memberName, membersBehind, reachOf, type UnknownName } from './reach.js';
import type { Outage, Outcome } from './report.js';

const LACKS: Readonly<Record<UnknownName['kind'], (name: string) => string>> = {
  provider: (name) => `the provider ${name}, which providers.json does not have`,
  model: (name) => `the model ${name}, which providers.json does not list`,
  rotation: (name) => `the rotation ${name}, which rotations.json does not have`,
  autoselect: (name) => `the autoselect ${name}, which autoselect.json does not have`,
  route: (name) => `${name}, which is not a rotation, autoselect or provider in these files`,
};

const AS_KILO = "Give it the type kilo, any key, and Ollama's /v1 endpoint.";

const unknownNameSentence = ({ owner, kind, name, known }: UnknownName): string =>
  `${owner === 'chat' ? 'A chat' : `The ${owner}`} names ${LACKS[kind](`"${name}"`)}.${didYouMean(name, known)}`;

/** Reports each name in the routes of these specs that the files do not define, whether or not a test fails because of it. */
export const unknownNameSentences = (lab: LabSpec, nodes: readonly string[], specs: readonly Spec[]): readonly string[] =>
  uniq(
    nodes.flatMap((node) =>
      specs
        .flatMap((spec) => reachOf(lab, node, spec).unknownNames.filter(({ owner }) => owner !== 'chat' || hasChat(spec)))
        .map(unknownNameSentence),
    ),
  );

function autoselectAdvice(lab: LabSpec, node: string, id: string, lost: string): string | undefined {
  const { autoselects, rotations } = routesOfNode(lab, node);
  const { choices = [], fallback = '' } = autoselects.find((autoselect) => autoselect.id === id) ?? {};
  const isSpare = (name: string): boolean => membersBehind(lab, node, name).some(({ upstream }) => upstream !== lost);
  const isRotation = (name: string): boolean => rotations.some((rotation) => rotation.id === name);
  const spares = choices.filter(isSpare);
  if (spares.some(isRotation)) return undefined;
  const wrap = 'Put it into a rotation, and list that in "available_models".';
  if (spares.length > 0) return `The spare ${spares[0]} is not a rotation, and AISBF needs one for a chat that is not streamed. ${wrap}`;
  if (!isSpare(fallback))
    return 'All choices of the autoselect use that endpoint. Add a rotation on another endpoint to "available_models".';
  return `${fallback} is only named as "fallback", which AISBF never calls. ${isRotation(fallback) ? 'Add it to "available_models".' : wrap}`;
}

/** Lists the providers that a rotation would have as spares if their entries were enabled. */
function disabledSpares(lab: LabSpec, node: string, id: string, lost: string): readonly string[] {
  const entries = (lab.config?.byNode[node] ?? lab.config?.shared)?.rotations[id]?.providers ?? [];
  const disabled = hasQuirk(lab, 'switches-per-rotation') ? entries.filter(isDisabled).map(({ provider_id }) => provider_id) : [];
  return uniq(disabled).filter((provider) => membersBehind(lab, node, `${provider}/`).some(({ upstream }) => upstream !== lost));
}

/** Explains why a route has no spare that a node would call. */
function missingSpareAdvice(lab: LabSpec, node: string, spec: Spec, lost: string, { chat }: Outcome): string | undefined {
  const route = parseModel(chat?.model ?? modelsOf(spec)[0] ?? '');
  if (route?.kind === 'provider' || route?.kind === 'user-provider')
    return 'The chat calls the provider directly. Call a rotation that has a spare.';
  const { members, unknownNames } = reachOf(lab, node, spec);
  const serving = members.filter(({ selects }) => !selects);
  const hasSpare = serving.some(({ upstream }) => upstream !== lost);
  const misspelt = unknownNames.filter(({ kind }) => kind !== 'model');
  if (!hasSpare && misspelt.length > 0) return uniq(misspelt.map(unknownNameSentence)).join(' ');
  if (route?.kind === 'autoselect') return autoselectAdvice(lab, node, route.id, lost);
  if (route?.kind !== 'rotation' || hasSpare) return undefined;
  const [disabled] = disabledSpares(lab, node, route.id, lost);
  if (disabled !== undefined)
    return `The spare ${disabled} has "enabled": false in the rotation. Enable it, or add a member on another endpoint.`;
  const ids = uniq(serving.map(({ provider }) => provider));
  return `${ids.length === 1 ? 'The rotation has no other provider' : `${ids.join(' and ')} share one endpoint`}. Add a member on another endpoint.`;
}

/** Explains a failure by the type or endpoint of the members that are left without the provider `lost`. */
export function memberAdvice(lab: LabSpec, spec: Spec, { dropped, failure, httpStatus, node }: Outcome, lost?: string): string | undefined {
  const left = (node === undefined ? lab.nodes.map(({ id }) => id) : [node]).flatMap((id) => {
    const { providers = {} } = lab.config?.byNode[id] ?? lab.config?.shared ?? {};
    const members = reachOf(lab, id, spec).members.filter(({ upstream, selects }) => upstream !== lost && !selects);
    return members.map((member) => ({ ...member, written: providers[member.provider] }));
  });
  const names = (members: typeof left): string => uniq(members.map(({ provider }) => provider)).join(', ');
  if (dropped !== undefined)
    return `Nodes drop ${dropped} for providers of the type ollama (${names(left.filter(({ isOllama }) => isOllama))}). ${AS_KILO}`;
  const mayHaveCalled = failure === 'error' && httpStatus !== 401 && httpStatus !== 403;
  if (!mayHaveCalled || left.length === 0 || !left.every(({ written }) => written && hasDoubledPath(written))) return undefined;
  return `The endpoint of ${names(left)} ends in a path that nodes add themselves, so calls get 404. Set it to the base URL.`;
}

function providerAdvice(lab: LabSpec, node: string, spec: Spec, { kind, target }: Outage, outcome: Outcome): string | undefined {
  const { failure, streamed, unlisted } = outcome;
  const { members, unknownNames } = reachOf(lab, node, spec);
  if (unlisted !== undefined) {
    const rejected = unknownNames.filter(({ name }) => unlisted.map(memberName).includes(name)).map(unknownNameSentence);
    return `${uniq(rejected).join(' ')} The fake provider returned 404 for it. Correct the name, or add it to the provider's "models".`;
  }
  const ofMembers = memberAdvice(lab, spec, outcome, target);
  if (ofMembers !== undefined || failure === 'expectation') return ofMembers;
  const missingSpare = missingSpareAdvice(lab, node, spec, target, outcome);
  if (missingSpare !== undefined) return missingSpare;
  if (kind === 'provider-hang' && failure === 'no-answer')
    return 'The node keeps waiting and tries no spare. Put a proxy with a time-out in front of the provider.';
  const spares = members.filter(({ upstream, selects }) => upstream !== target && !selects);
  if (streamed !== true || spares.length === 0) return undefined;
  if (spares.every(({ isOllama }) => isOllama)) {
    return `AISBF cannot stream from a spare of the type ollama. ${AS_KILO}`;
  }
  return kind === 'provider-429' ? 'AISBF tries no spare when a stream gets 429. Let your clients retry it.' : undefined;
}

export function adviceFor(lab: LabSpec, spec: Spec, outage: Outage, outcome: Outcome): string | undefined {
  if (outage.kind === 'redis') return undefined;
  if (outage.kind === 'node') return lab.nodes.length === 1 ? 'The cluster has one node. Add another.' : undefined;
  if (outage.kind !== 'mysql') return providerAdvice(lab, outcome.node ?? lab.nodes[0]?.id ?? '', spec, outage, outcome);
  const isUser = lab.identities.some(({ id, kind }) => id === outcome.chat?.identity && kind === 'user');
  return isUser ? "A node looks up a user's token in MySQL for every request. Only global tokens work without it." : undefined;
}
