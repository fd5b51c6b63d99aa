import { isPlainObject } from 'es-toolkit';
import { reportedUsage } from '../../contracts/completion-details.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import type { Exchange } from '../../contracts/exchange.js';
import { modelInPath } from '../../contracts/provider-endpoints.js';
import { memberName } from '../../model/member-result.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';

/** Returns the model that a chat has called. For a user, that may be the user's own route of the name that a spec gives. */
export function modelOfRequest({ contract }: CheckContext, { path, body }: Pick<HttpRequest, 'path' | 'body'>): ModelRef | undefined {
  const name = isPlainObject(body) ? body['model'] : undefined;
  return typeof name === 'string' ? (modelInPath(path, name) ?? contract.parseModel(name)) : undefined;
}

export const reportedModelOf = ({ http }: Exchange): string | undefined => (http && reportedUsage(http).model) ?? undefined;

/**
 * Returns the members that may have written a completion. In doubt these are all of them.
 * @param reportedNames the model that a member has reported in its control chat. It may differ from the configured one, as by a version.
 */
export function respondersOf<M extends Member>(
  members: readonly M[],
  reportedNames: ReadonlyMap<string, string>,
  chat: Exchange,
): readonly M[] {
  const { servedBy } = chat.reading.meaning;
  const reported = reportedModelOf(chat);
  const ofProvider = members.filter(({ provider }) => provider === servedBy);
  const candidates = ofProvider.length > 0 ? ofProvider : members;
  const nameOf = (member: Member): string | undefined => reportedNames.get(memberName(member));
  const namedModels = candidates.filter((member) => (nameOf(member) ?? member.model) === reported).map(({ model }) => model);
  const named = candidates.filter((member) => {
    if (namedModels.length === 0) return member.model === reported || (ofProvider.length > 0 && memberName(member) === reported);
    return nameOf(member) === undefined ? namedModels.includes(member.model) : nameOf(member) === reported;
  });
  return named.length > 0 ? named : candidates;
}
