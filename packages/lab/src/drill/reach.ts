/** Reads from the files which providers a route may call. That chooses the outages and words the advice; it decides no cell. */
import { parseModel } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { delegationKind, rotationMembers, unlistedModels } from '../config/route-members.js';
import type { TeamFiles } from '../files/node-files.js';
import type { LabSpec } from '../spec/spec.js';
import { modelsOf, type Spec } from './drill-specs.js';

export interface Member {
  readonly provider: string;
  readonly model: string;
  /** The fake provider behind it, which several providers may share. */
  readonly upstream: string;
  /** Whether it only chooses for an autoselect. */
  readonly selects: boolean;
  readonly isUnlisted: boolean;
  /** The number of chats after which members of equal weight have all had their turn. */
  readonly turns: number;
}

export const filesOf = ({ config }: LabSpec, node: string): TeamFiles =>
  config?.byNode[node] ?? config?.shared ?? { providers: {}, rotations: {}, autoselects: {} };

/** Lists the members behind a name in a node's files: a rotation, an autoselect or `provider/model`. */
export function membersBehind(lab: LabSpec, node: string, name: string, path: readonly string[] = []): readonly Member[] {
  if (path.includes(name)) return [];
  const files = filesOf(lab, node);
  const behind = (inner: string) => membersBehind(lab, node, inner, [...path, name]);
  const [head = '', ...tail] = name.split('/');
  const rest = tail.join('/');
  if (tail.length === 0 && Object.hasOwn(files.rotations, name)) return behind(`rotation/${name}`);
  if (tail.length === 0 && Object.hasOwn(files.autoselects, name)) return behind(`autoselect/${name}`);
  if (delegationKind(head) === 'rotation') {
    const members = rotationMembers(files, rest);
    const topWeight = Math.max(...members.map(({ weight }) => weight));
    const ties = members.filter(({ weight }) => weight === topWeight).length;
    return members
      .flatMap(({ provider, model }) => behind(`${provider}/${model}`))
      .map((member) => ({ ...member, turns: member.turns * ties }));
  }
  if (delegationKind(head) === 'autoselect') {
    const { available_models = [], fallback = '', selection_model = '' } = files.autoselects[rest] ?? {};
    const choices = [...available_models.map((choice) => choice.model_id), fallback].flatMap(behind);
    return [...choices, ...behind(selection_model).map((member) => ({ ...member, selects: true }))];
  }
  const provider = Object.hasOwn(files.providers, head) ? files.providers[head] : undefined;
  if (provider === undefined) return [];
  const upstream = lab.providers.find(({ host }) => host === new URL(provider.endpoint).host)?.id ?? head;
  const isUnlisted = unlistedModels(lab, upstream).includes(rest);
  return [{ provider: head, model: rest, upstream, selects: false, isUnlisted, turns: 1 }];
}

export function membersOf(lab: LabSpec, node: string, spec: Spec): readonly Member[] {
  return modelsOf(spec).flatMap((name) => {
    const target = parseModel(name);
    if (target === undefined) return membersBehind(lab, node, name);
    const { kind, id } = target;
    if (kind !== 'user-provider') return membersBehind(lab, node, target.kind === 'provider' ? `${id}/${target.model}` : `${kind}/${id}`);
    const exists = lab.identities.some(({ own }) => own?.id === id);
    return exists ? [{ provider: id, model: id, upstream: id, selects: false, isUnlisted: false, turns: 1 }] : [];
  });
}

export const upstreamsOf = (members: readonly Member[]): readonly string[] => uniq(members.map(({ upstream }) => upstream));

export const turnsOf = (members: readonly Member[]): number => Math.max(1, ...members.map(({ turns }) => turns));

export const memberName = ({ provider, model }: Pick<Member, 'provider' | 'model'>): string => `${provider}/${model}`;
