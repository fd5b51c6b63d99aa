import type { CheckId } from '../../judge/check-ids.js';
import { casesWithIds, isChat, isOfCheck } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import type { TestCase } from '../../model/test-case.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import type { Claim } from '../rule.js';

/** These checks measure other aspects of the chats of `route-matrix`. */
const ASPECT_CHECKS: readonly CheckId[] = ['latency', 'cost', 'streaming'];

const chatKey = ({ route, identity }: TestCase, node: string | undefined): string => JSON.stringify([route, identity, node]);

const blockedAspectCases = memoizePerObject(({ cells }: RunView) =>
  cells.filter((testCase) => isOfCheck(testCase, ...ASPECT_CHECKS) && isBlockedByOtherFailure(testCase)),
);

export function withCasesBlockedByChats(view: RunView, claim: Claim): Claim {
  const blocked = blockedAspectCases(view);
  if (blocked.length === 0) return claim;
  const chats = casesWithIds(view, claim.explains).filter(isChat);
  // Each chat also gets a key without its node, because a test case without a node matches a chat on any node.
  const keys = new Set(chats.flatMap(({ cell }) => [chatKey(cell, cell.node), chatKey(cell, undefined)]));
  const alsoExplained = blocked.filter(({ cell }) => keys.has(chatKey(cell, cell.node)));
  return { ...claim, explains: [...new Set([...claim.explains, ...alsoExplained.map(({ id }) => id)])] };
}
