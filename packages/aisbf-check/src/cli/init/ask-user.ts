import { omitUndefined } from '../../model/omit-undefined.js';
import type { UserAnswer } from './answers.js';
import { askForVariable, type DialogContext } from './dialog-context.js';
import type { DiscoveredNode, UserListing } from './discovery/observations.js';
import { tokenLine, userLine } from './messages.js';
import { proposeRole } from './propose-role.js';

export interface UserDialogResult {
  readonly answer?: UserAnswer;
  readonly listing?: UserListing;
}

/** The read has a side effect: the node then ignores changes to that user until it restarts. */
export const consentQuestion = (username: string): string =>
  `Read ${username}'s own routes from one node? That node then keeps ${username}'s configuration as it is now until it restarts: later changes in the dashboard do not reach it.`;

async function mayReadRoutes({ dialog }: DialogContext, { username, dedicated }: UserAnswer): Promise<boolean> {
  return dedicated === true || (await dialog.confirm(consentQuestion(username), false));
}

/**
 * Asks for an AISBF user and its token, and tries the token. The user's routes are read only for a dedicated test user, or with consent.
 * @param save is called with each answer, so that Ctrl-C loses no answer
 */
export async function askForUser(
  context: DialogContext,
  reachableNodes: readonly DiscoveredNode[],
  save: (answer: UserAnswer) => void,
): Promise<UserDialogResult> {
  const { dialog, discovery, isSet, earlierAnswers } = context;
  const username = await dialog.text({
    message: 'Name of a user, exactly as in the database (empty for none)',
    example: 'alice',
    ...omitUndefined({ initial: earlierAnswers?.user?.username }),
    check: () => undefined,
  });
  if (username === '') return {};
  const tokenVariable = await askForVariable(
    context,
    `Environment variable with a token of ${username} (without one, the file omits ${username})`,
    'AISBF_CHECK_USER_TOKEN',
    earlierAnswers?.user?.token,
    (token) => ({ user: { username, token } }),
  );
  if (tokenVariable === undefined) return {};
  const question = `Is ${username} a dedicated test user, which no app uses? Write checks touch only its rows.`;
  const dedicated = await dialog.confirm(question, false);
  const answer: UserAnswer = { username, token: tokenVariable, ...(dedicated ? { dedicated } : {}) };
  save(answer);
  if (!isSet(tokenVariable) || reachableNodes.length === 0) return { answer };
  const urls = reachableNodes.map(({ url }) => url);
  const tokenResults = await dialog.during('Trying the token on each node', () => discovery.userToken(answer, urls));
  const firstAccepted = tokenResults.find(({ accepted }) => accepted);
  dialog.say(tokenResults.every(({ accepted }) => accepted) ? 'good' : 'bad', tokenLine(`$${tokenVariable}`, tokenResults));
  if (firstAccepted === undefined) return { answer };
  if (!(await mayReadRoutes(context, answer))) {
    const withRoleOnly = { ...answer, ...omitUndefined({ role: await discovery.role(answer, firstAccepted.url) }) };
    save(withRoleOnly);
    return { answer: withRoleOnly };
  }
  const userListing = await dialog.during(`Reading what ${username} has on ${firstAccepted.url}`, () =>
    discovery.listings(answer, firstAccepted.url),
  );
  const acceptingNode = reachableNodes.find(({ url }) => url === firstAccepted.url);
  const role = proposeRole(userListing, acceptingNode);
  dialog.say(userListing.problem === undefined ? 'good' : 'bad', userListing.problem ?? userLine(username, role, userListing));
  const withRole = { ...answer, ...omitUndefined({ role }) };
  save(withRole);
  return { answer: withRole, listing: userListing };
}
