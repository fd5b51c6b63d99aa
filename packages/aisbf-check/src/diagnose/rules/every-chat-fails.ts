import { directChats, failedWith, hasCode, nodesOf, passed, plural, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { errorsInTheirWords } from '../describe/in-their-words.js';
import { isBlocked, responsesFallTo } from '../facts/consequences.js';
import { prevailingClass } from '../facts/error-classes.js';
import { errorResponsesOf } from '../facts/error-responses.js';
import { sickNodes, timedOut } from '../facts/node-states.js';
import { everything } from '../facts/suspects.js';
import { type ClaimParts, makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

const broken = [
  'internal-error',
  'upstream-failed',
  'all-providers-failed',
  'gateway-error',
  'unexpected-status',
  'garbage',
] as const satisfies readonly string[];

const isSlow = (testCase: JudgedCase): boolean => failedWith(testCase, 'too-slow');

/** It came later than its route allows, or not in the time that anybody waits: where nodes wait for something, the one or the other. */
const isLate = (testCase: JudgedCase): boolean => timedOut(testCase) || isSlow(testCase);

const isBroken = (testCase: JudgedCase): boolean => failedWith(testCase, ...broken) || isLate(testCase);

/** What all of them have in common says where to look first. */
function variantFor(view: RunView, red: readonly JudgedCase[]): 'server-error' | 'hangs' | 'no-connection' | 'api-key' | undefined {
  if (red.every((testCase) => failedWith(testCase, 'internal-error'))) return 'server-error';
  if (red.every(isLate)) return 'hangs';
  const errorClass = prevailingClass(errorResponsesOf(view, red))?.id;
  return errorClass === 'no-connection' || errorClass === 'api-key' ? errorClass : undefined;
}

/** Errors of the nodes themselves are no provider's; else all providers may have failed at once. */
const alternatives = (variant: ReturnType<typeof variantFor>, providers: readonly string[]): Pick<ClaimParts, 'attribution' | 'rivals'> =>
  variant === 'server-error' ? {} : { attribution: 'aliased', rivals: [providers.map((level) => ({ factor: 'provider', level }))] };

const codesOf = (cases: readonly JudgedCase[]): string =>
  unique(cases.map(({ verdict }) => verdict.code))
    .map((code) => `${cases.filter(({ verdict }) => verdict.code === code).length} x ${code}`)
    .join(', ');

function propose(view: RunView): readonly Claim[] {
  const sick = sickNodes(view);
  const nodes = nodesOf(view).filter((node) => !sick.has(node));
  const chats = directChats(view).filter(({ cell }) => nodes.includes(cell.node ?? ''));
  const red = chats.filter(isBroken);
  const providers = unique(red.flatMap((testCase) => (providersOf(testCase).length === 1 ? providersOf(testCase) : [])));
  const everywhere = nodes.length > 0 && nodes.every((node) => red.some(({ cell }) => cell.node === node));
  // A store that does not answer here either is reason enough.
  const isStore = view.cells.some((testCase) => hasCode(testCase, 'store-unreachable'));
  // Where all are completed and late, it is how slow the nodes are (`every-node`).
  if (!everywhere || providers.length < 2 || chats.some(passed) || red.every(isSlow) || isStore) return [];
  const variant = variantFor(view, red);
  return [
    makeClaim('every-chat-fails', {
      finding: { id: 'every-chat-fails', variant },
      suspects: [everything],
      facts: [
        `${plural(red.length, 'chat')} over ${providers.join(', ')} failed on every node, and none was completed (${codesOf(red)})`,
        ...errorsInTheirWords(view, red),
      ],
      explains: [
        ...view.cells.filter((testCase) => isBroken(testCase) && (testCase.cell.route !== undefined || isLate(testCase))),
        ...view.cells.filter(isBlocked),
        ...responsesFallTo(view, nodes),
      ],
      comparedWith: 'same-checks',
      ...alternatives(variant, providers),
    }),
  ];
}

/** No chat is completed anywhere: one cause for all is likelier than as many broken providers. */
export const everyChatFails: Rule = { id: 'every-chat-fails', propose };
