/** Explains a failed cell from the files. Where they show no cause, there is no advice. */
import { parseModel } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import type { LabSpec } from '../spec/spec.js';
import { modelsOf, type Spec } from './drill-specs.js';
import { filesOf, memberName, membersBehind, membersOf } from './reach.js';
import type { Outage, Outcome } from './report.js';

function autoselectAdvice(lab: LabSpec, node: string, id: string, lost: string): string | undefined {
  const { autoselects, rotations } = filesOf(lab, node);
  const { available_models = [], fallback = '' } = autoselects[id] ?? {};
  const isSpare = (name: string): boolean => membersBehind(lab, node, name).some(({ upstream }) => upstream !== lost);
  const isRotation = (name: string): boolean => Object.hasOwn(rotations, name);
  const spares = available_models.map((choice) => choice.model_id).filter(isSpare);
  if (spares.some(isRotation)) return undefined;
  const wrap = 'Put it into a rotation, and list that in "available_models".';
  if (spares.length > 0) return `its spare ${spares[0]} is no rotation, and AISBF needs one for a chat that is not streamed. ${wrap}`;
  if (!isSpare(fallback)) return 'all its choices use that endpoint. Add a rotation on another endpoint to "available_models".';
  return `its spare ${fallback} stands only under "fallback". ${isRotation(fallback) ? 'Add it to "available_models".' : wrap}`;
}

function providerAdvice(lab: LabSpec, node: string, spec: Spec, { kind, target }: Outage, outcome: Outcome): string | undefined {
  const { failure, streamed, unlisted, chat } = outcome;
  if (unlisted !== undefined) {
    const names = unlisted.map(memberName).join(', ');
    return `providers.json does not list its spare ${names}, so the fake provider returned 404. Correct the name, or add it to the provider's "models".`;
  }
  if (failure === 'expectation') return undefined;
  if (kind === 'provider-hang') return 'the node keeps waiting and tries no spare. Put a proxy with a time-out in front of the provider.';
  const route = parseModel(chat?.model ?? modelsOf(spec)[0] ?? '');
  const members = membersOf(lab, node, spec).filter(({ selects }) => !selects);
  const spares = members.filter(({ upstream }) => upstream !== target);
  const ids = uniq(members.map(({ provider }) => provider));
  if (route?.kind === 'provider' || route?.kind === 'user-provider')
    return 'it calls the provider directly. Call a rotation that has a spare.';
  if (route?.kind === 'rotation' && spares.length === 0) {
    return `${ids.length === 1 ? `${ids[0]} is its only provider` : `${ids.join(' and ')} share one endpoint`}. Add a member on another endpoint.`;
  }
  const ofAutoselect = route?.kind === 'autoselect' ? autoselectAdvice(lab, node, route.id, target) : undefined;
  if (ofAutoselect !== undefined || streamed !== true || spares.length === 0) return ofAutoselect;
  if (spares.every(({ provider }) => filesOf(lab, node).providers[provider]?.type === 'ollama')) {
    return "AISBF cannot stream from a spare of the type ollama. Give it the type kilo, any key, and Ollama's /v1 endpoint.";
  }
  return kind === 'provider-429' ? 'AISBF tries no spare for the stream that meets the 429. Let your clients retry it.' : undefined;
}

export function adviceFor(lab: LabSpec, spec: Spec, outage: Outage, outcome: Outcome): string | undefined {
  if (outage.kind === 'redis') return undefined;
  if (outage.kind === 'node') return lab.nodes.length === 1 ? 'the cluster has one node. Add another.' : undefined;
  if (outage.kind !== 'mysql') return providerAdvice(lab, outcome.node ?? lab.nodes[0]?.id ?? '', spec, outage, outcome);
  const isUser = lab.identities.some(({ id, kind }) => id === outcome.chat?.identity && kind === 'user');
  return isUser ? "a node looks up a user's token in MySQL for every request. Only global tokens work without it." : undefined;
}
