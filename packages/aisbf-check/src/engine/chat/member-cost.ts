import type { Destination } from '../../model/probe-request.js';
import type { CheckContext, CostPart } from '../check.js';
import { chatsFor, costOfChats, costOfReads } from '../cost-parts.js';
import { nodesReachedThrough } from '../nodes.js';
import { MAX_MEMBERS, USUAL_PROVIDERS } from './chat-cases.js';

// A plan sends nothing, so it cannot know whether the members of a rotation take turns.

const PURPOSE = `each member that takes turns (${USUAL_PROVIDERS} assumed; none if a rotation prefers one)`;

/**
 * Returns the most that the members of a route cost one test. After a wrong reply, each node calls that member.
 * @param test names the spec or route with its identity
 * @param attempts how many chats one member may get
 */
export const maxMemberCost = (ctx: CheckContext, test: string, to: Destination, attempts: number): readonly CostPart[] => [
  costOfReads(MAX_MEMBERS, `rotations of ${test}`),
  ...nodesReachedThrough(ctx, to).flatMap((node) => [
    costOfChats(MAX_MEMBERS, `controls before the members on ${node}`),
    // A rejection is the last attempt, and a control chat follows it.
    costOfChats(MAX_MEMBERS * (attempts + 1), `members of ${test} on ${node}`),
  ]),
];

export const usualMemberCost = (test: string, attempts: number): readonly CostPart[] => [
  chatsFor(PURPOSE, USUAL_PROVIDERS, 'controls before the members'),
  chatsFor(PURPOSE, USUAL_PROVIDERS * attempts, `members of ${test}`),
];
