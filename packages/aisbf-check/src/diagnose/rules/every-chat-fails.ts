import { directChats, failedWith, hasCode, nodesOf, passed, plural, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { errorsInTheirWords } from '../describe/in-their-words.js';
import { balancerReadsExplainedBy, isBlocked } from '../facts/consequences.js';
import { prevailingClass } from '../facts/error-classes.js';
import { errorResponsesOf } from '../facts/error-responses.js';
import { brokenNodes, timedOut } from '../facts/node-states.js';
import { everything } from '../facts/suspects.js';
import { type ClaimParts, makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

const FAILURE_CODES = [
  'internal-error',
  'upstream-failed',
  'all-providers-failed',
  'gateway-error',
  'unexpected-status',
  'garbage',
] as const satisfies readonly string[];

const isSlow = (testCase: JudgedCase): boolean => failedWith(testCase, 'too-slow');

/** True if the chat timed out or exceeded its route's latency limit. Nodes that wait for a dependency can cause either. */
const isLate = (testCase: JudgedCase): boolean => timedOut(testCase) || isSlow(testCase);

const isBroken = (testCase: JudgedCase): boolean => failedWith(testCase, ...FAILURE_CODES) || isLate(testCase);

/** Chooses the variant of the finding, and so its first check, by what all failures have in common. */
function variantFor(view: RunView, failures: readonly JudgedCase[]): 'server-error' | 'hangs' | 'no-connection' | 'api-key' | undefined {
  if (failures.every((testCase) => failedWith(testCase, 'internal-error'))) return 'server-error';
  if (failures.every(isLate)) return 'hangs';
  const errorClass = prevailingClass(errorResponsesOf(view, failures))?.id;
  return errorClass === 'no-connection' || errorClass === 'api-key' ? errorClass : undefined;
}

/** Names the providers as an alternative cause, because all may have failed at once. Internal errors of the nodes rule that out. */
const alternatives = (variant: ReturnType<typeof variantFor>, providers: readonly string[]): Pick<ClaimParts, 'attribution' | 'rivals'> =>
  variant === 'server-error' ? {} : { attribution: 'aliased', rivals: [providers.map((level) => ({ factor: 'provider', level }))] };

const codesOf = (cases: readonly JudgedCase[]): string =>
  unique(cases.map(({ verdict }) => verdict.code))
    .map((code) => `${cases.filter(({ verdict }) => verdict.code === code).length} x ${code}`)
    .join(', ');

function propose(view: RunView): readonly Claim[] {
  const sick = brokenNodes(view);
  const nodes = nodesOf(view).filter((node) => !sick.has(node));
  const chats = directChats(view).filter(({ cell }) => nodes.includes(cell.node ?? ''));
  const failures = chats.filter(isBroken);
  const providers = unique(failures.flatMap((testCase) => (providersOf(testCase).length === 1 ? providersOf(testCase) : [])));
  const everywhere = nodes.length > 0 && nodes.every((node) => failures.some(({ cell }) => cell.node === node));
  // A store that this run cannot reach either already explains the failures.
  const isStoreUnreachable = view.cells.some((testCase) => hasCode(testCase, 'store-unreachable'));
  // If all chats complete but are late, the finding about slow nodes (variant `every-node`) covers them.
  if (!everywhere || providers.length < 2 || chats.some(passed) || failures.every(isSlow) || isStoreUnreachable) return [];
  const variant = variantFor(view, failures);
  return [
    makeClaim('every-chat-fails', {
      finding: { id: 'every-chat-fails', variant },
      suspects: [everything],
      facts: [
        `${plural(failures.length, 'chat')} over ${providers.join(', ')} failed on every node, and none was completed (${codesOf(failures)})`,
        ...errorsInTheirWords(view, failures),
      ],
      explains: [
        ...view.cells.filter((testCase) => isBroken(testCase) && (testCase.cell.route !== undefined || isLate(testCase))),
        ...view.cells.filter(isBlocked),
        ...balancerReadsExplainedBy(view, nodes),
      ],
      comparedWith: 'same-checks',
      ...alternatives(variant, providers),
    }),
  ];
}

/** Proposes one finding if no chat completes on any node. One common cause is more likely than a separate fault in every provider. */
export const everyChatFails: Rule = { id: 'every-chat-fails', propose };
