import type { CheckId } from '../../judge/check-ids.js';
import { casesNamed, isChat, isOfCheck } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import type { TestCase } from '../../model/test-case.js';
import { isBlocked } from '../facts/consequences.js';
import type { Claim } from '../rule.js';

/** Checks that look at the chats of route-matrix from another side: where a chat is accounted for, so is what it left them without. */
const ASPECTS: readonly CheckId[] = ['latency', 'cost', 'streaming'];

const nameOf = ({ route, identity }: TestCase, node: string | undefined): string => JSON.stringify([route, identity, node]);

const goneWithout = oncePer((view: RunView) => view.cells.filter((testCase) => isOfCheck(testCase, ...ASPECTS) && isBlocked(testCase)));

/** Extends the claim to the latency, cost and streaming cases that were blocked by a chat it explains. */
export function withAspects(view: RunView, claim: Claim): Claim {
  const without = goneWithout(view);
  if (without.length === 0) return claim;
  const chats = casesNamed(view, claim.explains).filter(isChat);
  // Under its own node, and under none: what was asked of nobody in particular goes with a chat on any node.
  const names = new Set(chats.flatMap(({ cell }) => [nameOf(cell, cell.node), nameOf(cell, undefined)]));
  const more = without.filter(({ cell }) => names.has(nameOf(cell, cell.node)));
  return { ...claim, explains: [...new Set([...claim.explains, ...more.map(({ id }) => id)])] };
}
