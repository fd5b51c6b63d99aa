import type { Observation, RunView } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { readCompletion, type ScriptRule } from 'fake-aisbf/upstreams';
import { chatsBehindCooldown } from './cooldowns.js';
import { memberNamed, unsharedMembers } from './listed-members.js';
import { createAddressRemover, providerErrorOf, readingOf } from './recorded-response.js';
import { decisiveObservation, isUnsent, type JudgedCase } from './spec-failures.js';

/** Only some nodes have such a member in a rotation, and its provider rejects it. A replaced model in old files is an example. */
export interface RetiredMember {
  /** Its name is `PROVIDER/MODEL`. */
  readonly name: string;
  /** The nodes that have it. */
  readonly nodes: readonly string[];
  /** With this rule, the lab's provider rejects it too. */
  readonly rule: ScriptRule;
}

/** A rate limit or an outage would end without a change of the files. */
const LASTING_STATUSES = [400, 401, 403, 404, 410, 422];

const modelOf = ({ question }: Observation): string | undefined =>
  question.kind === 'http' && question.chat !== undefined ? readCompletion(question.body).model : undefined;

export function retiredMembers(view: RunView): readonly RetiredMember[] {
  const unshared = [...unsharedMembers(view)];
  return uniq(unshared.flatMap(([, names]) => names)).flatMap((name) => {
    const chats = view.record.observations.filter((one) => modelOf(one) === name);
    const error = chats.flatMap((chat) => providerErrorOf(chat) ?? []).find(({ status }) => LASTING_STATUSES.includes(status));
    if (error === undefined || chats.some((chat) => readingOf(chat).meaning.code === 'completed')) return [];
    const { text } = createAddressRemover(view)({ text: error.message });
    const nodes = unshared.filter(([, names]) => names.includes(name)).map(([node]) => node);
    return { name, nodes, rule: { when: memberNamed(name), status: error.status, text } };
  });
}

/** True if a test failed on a node without a retired member, only because the run's chats to that member started a shared cooldown. */
export function metOthersCooldown(view: RunView, retired: readonly RetiredMember[], judged: JudgedCase): boolean {
  const chat = retired.length > 0 && judged.result.status === 'fail' ? decisiveObservation(view, judged) : undefined;
  const causes = chat === undefined ? [] : chatsBehindCooldown(view.record.observations, chat);
  const ofOthers = retired.filter(({ nodes }) => !nodes.includes(judged.test.node ?? ''));
  const isOfOthers = (cause: Observation): boolean =>
    ofOthers.some(({ name, nodes }) => name === modelOf(cause) || nodes.includes(cause.question.factors.node ?? ''));
  return causes.length > 0 && causes.every(isOfOthers);
}

/** True if the run held a spec back on a node that has a retired member. */
export const isHeldBackByRetired = (retired: readonly RetiredMember[], judged: JudgedCase): boolean =>
  isUnsent(judged) && retired.some(({ nodes }) => nodes.includes(judged.test.node ?? ''));
