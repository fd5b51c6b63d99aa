import { USUAL_PROVIDERS } from '../../engine/chat/chat-cases.js';
import type { CostPart } from '../../engine/check.js';
import { chatsFor, costOfChats } from '../../engine/cost-parts.js';
import { globalIdentities } from '../../engine/nodes.js';
import { MAX_COMMAND_REQUESTS } from '../../model/command-probe.js';
import type { SpecTest } from '../step-call.js';

// A plan does not run the command, so it cannot know how many chats that sends.

/** The balancer's test shares the rehearsals of the nodes, and only a global token can send any. */
const rehearsalsOf = ({ ctx, origin }: SpecTest, members: number): number =>
  origin.kind === 'node' && globalIdentities(ctx.cluster).length > 0 ? members : 0;

/** Returns the cost of one chat of the command through a rotation. */
export const usualCostOfCommand = (test: SpecTest): readonly CostPart[] => [
  {
    ...chatsFor(`for each chat of ${test.spec.name}`, 1 + rehearsalsOf(test, USUAL_PROVIDERS)),
    fewestChats: 1 + rehearsalsOf(test, 1),
  },
];

export const maxCostOfCommand = (test: SpecTest): readonly CostPart[] => [
  costOfChats(MAX_COMMAND_REQUESTS * (1 + rehearsalsOf(test, USUAL_PROVIDERS))),
];
