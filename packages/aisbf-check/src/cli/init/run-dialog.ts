import { DEFAULT_CHATS_PER_MINUTE } from '../../cluster-file/chats-per-minute.js';
import { FIRST_LOCKING_RELEASE } from '../../contracts/supported-releases.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { plural } from '../../model/plural.js';
import type { InitAnswers } from './answers.js';
import { hasPlainHttp, splitCommaList } from './answers.js';
import { askForBalancer, type BalancerDialogResult } from './ask-balancer.js';
import { askForNodes } from './ask-nodes.js';
import { askForRedis } from './ask-redis.js';
import { askForUser, type UserDialogResult } from './ask-user.js';
import { askForVariable, type DialogContext } from './dialog-context.js';
import type { DiscoveredNode, TokenResult } from './discovery/observations.js';
import { NO_GLOBAL_TOKEN, READ_ROTATIONS, tokenLine, WHY_READ_ROTATIONS } from './messages.js';
import type { EnteredNode } from './node-list.js';
import { proposeIds } from './propose-ids.js';
import { isCallable, mayBeCallable, proposeRoutes, type RouteProposal, routesToWrite } from './propose-routes.js';
import { balancerNamesByUrl, upstreamValue } from './propose-upstream.js';
import { idsProblem, modelsProblem } from './validators.js';

const splitWords = (text: string): readonly string[] => text.split(/[\s,]+/).filter((word) => word !== '');

function nodesWithIds(
  ids: readonly string[],
  entered: readonly EnteredNode[],
  balancerNames: ReadonlyMap<string, string>,
): InitAnswers['nodes'] {
  return entered.map(({ url, count }, index) => {
    const id = ids[index] ?? '';
    const value = upstreamValue({ id, url }, balancerNames.get(url));
    return { id, url, ...omitUndefined({ upstream: value, count }) };
  });
}

async function askForIds(
  { dialog }: DialogContext,
  entered: readonly EnteredNode[],
  { upstream }: BalancerDialogResult,
  save: (nodes: InitAnswers['nodes']) => void,
): Promise<void> {
  const balancerNames = upstream === undefined ? new Map<string, string>() : balancerNamesByUrl(upstream);
  const proposed = proposeIds(entered, balancerNames);
  save(nodesWithIds(proposed, entered, balancerNames));
  if (entered.every(({ id }) => id !== undefined)) return;
  const check = (text: string): string | undefined => {
    const ids = splitWords(text);
    return ids.length === entered.length ? idsProblem(ids) : `enter ${plural(entered.length, 'id')}, in the order of the addresses.`;
  };
  const text = await dialog.text({
    message: 'Node ids for reports, in the order above',
    initial: proposed.join(' '),
    check,
  });
  save(nodesWithIds(splitWords(text), entered, balancerNames));
}

async function askForGlobalToken(
  context: DialogContext,
  reachableUrls: readonly string[],
): Promise<{ readonly name?: string; readonly results: readonly TokenResult[] }> {
  const { dialog, discovery, isSet } = context;
  for (;;) {
    const name = await askForVariable(
      context,
      'Environment variable with a global token (from auth.tokens in aisbf.json; a run needs it to prevent cooldowns)',
      'AISBF_CHECK_TOKEN',
      context.earlierAnswers?.globalToken,
      (globalToken) => ({ globalToken }),
    );
    if (name === undefined) {
      if (
        await dialog.confirm(
          `Continue without a global token? A run can then start a cooldown, and on AISBF ${FIRST_LOCKING_RELEASE} it calls no global route.`,
          false,
        )
      )
        return { results: [] };
      continue;
    }
    if (!isSet(name) || reachableUrls.length === 0) return { name, results: [] };
    const results = await dialog.during('Trying the token on each node', () => discovery.globalToken(name, reachableUrls));
    const acceptingNodeCount = results.filter((result) => result.accepted).length;
    dialog.say(acceptingNodeCount === results.length ? 'good' : 'bad', tokenLine(`$${name}`, results));
    if (acceptingNodeCount > 0 || (await dialog.confirm(`No node accepts $${name}. Keep it anyway?`, false))) return { name, results };
  }
}

async function askForRoutes(
  { dialog, problemOf }: DialogContext,
  answers: InitAnswers,
  proposals: readonly RouteProposal[],
  nodeCount: number,
): Promise<readonly string[]> {
  if (proposals.length === 0) {
    const message = 'Models that your apps call, separated by commas (empty for none)';
    const check = (text: string): string | undefined => modelsProblem(text) ?? problemOf({ ...answers, routes: splitCommaList(text) });
    return splitCommaList(await dialog.text({ message, example: 'autoselect/chat-default', check }));
  }
  const callable = proposals.filter(({ kind }) => isCallable(kind, answers.globalToken, answers.user));
  const options = proposals.map(({ model, kind, nodes, isEmpty }) => {
    // The user's own routes (`own`) were read from only one node, so their node count is meaningless.
    const isMissingOnSomeNodes = kind !== 'own' && nodes !== nodeCount;
    const missingHint = isMissingOnSomeNodes ? `only on ${nodes} of ${plural(nodeCount, 'node')}` : undefined;
    const hint = isEmpty ? 'has no members' : missingHint;
    return { value: model, label: model, ...omitUndefined({ hint }) };
  });
  return dialog.pick({ message: 'Routes that your apps call', options, initial: routesToWrite(callable) });
}

async function askForPace({ dialog }: DialogContext): Promise<number> {
  const text = await dialog.text({
    message: 'Chats a minute that each provider has to spare beside your apps (a run sends no more; a higher number makes it faster)',
    initial: String(DEFAULT_CHATS_PER_MINUTE),
    check: (entered) => (/^[1-9]\d{0,8}$/.test(entered.trim()) ? undefined : 'enter a whole number above 0, like 200.'),
  });
  return Number(text);
}

/**
 * Runs the interactive dialog of `init`. It probes the cluster between the questions, and offers the results as default answers.
 * @param onAnswer is called after every answer, so that nothing is lost if the dialog is interrupted
 */
export async function runInitDialog(context: DialogContext, onAnswer: (answers: InitAnswers) => void): Promise<InitAnswers> {
  const { dialog } = context;
  let answers: InitAnswers = { name: context.earlierAnswers?.name ?? 'aisbf', nodes: [], routes: [] };
  const save = (update: Partial<InitAnswers>): void => {
    answers = { ...answers, ...update, tls: context.discovery.tls };
    onAnswer(answers);
  };
  const nodes = await askForNodes(context, (entered) => {
    // The ids are provisional, because the balancer has not been probed yet.
    const noBalancerNames = new Map<string, string>();
    save({ nodes: nodesWithIds(proposeIds(entered, noBalancerNames), entered, noBalancerNames) });
  });
  const reachable: readonly DiscoveredNode[] = nodes.discovered.filter(({ problem }) => problem === undefined);
  const reachableUrls = reachable.map(({ url }) => url);
  const balancer = await askForBalancer(context, nodes.discovered, (entry) => save({ entry }));
  await askForIds(context, nodes.entered, balancer, (named) => save({ nodes: named }));
  save({
    name: await dialog.text({
      message: 'Name of the cluster',
      initial: answers.name,
      check: (text) => (text.trim() === '' ? 'enter a name.' : undefined),
    }),
  });
  const token = await askForGlobalToken(context, reachableUrls);
  if (token.name === undefined) dialog.say('info', NO_GLOBAL_TOKEN);
  else save({ globalToken: token.name });
  if (token.name !== undefined && hasPlainHttp(answers) && (await context.discovery.canLock(reachableUrls, token.name))) {
    dialog.say('info', WHY_READ_ROTATIONS);
    if (await dialog.confirm(`May a run read the rotations over plain HTTP (${READ_ROTATIONS})?`, true)) save({ readRotations: true });
  }
  const user: UserDialogResult = await askForUser(context, reachable, (answer) => save({ user: answer }));
  const mysql = await askForVariable(
    context,
    'Environment variable with the MySQL URL, of a read-only account',
    'AISBF_CHECK_MYSQL_URL',
    context.earlierAnswers?.mysql,
    (name) => ({ mysql: name }),
  );
  if (mysql !== undefined) save({ mysql });
  await askForRedis(context, (redis) => save({ redis }));
  const proposals = proposeRoutes(reachable, token.results, user.listing).filter(({ kind }) =>
    mayBeCallable(kind, token.name, user.answer),
  );
  if (token.name === undefined && user.answer === undefined) return answers;
  save({ routes: await askForRoutes(context, answers, proposals, reachable.length) });
  const chatsPerMinute = await askForPace(context);
  if (chatsPerMinute !== DEFAULT_CHATS_PER_MINUTE) save({ chatsPerMinute });
  return answers;
}
