import { uniqBy } from 'es-toolkit';
import { type Chat, isError, type Outcome } from './outcome.js';
import { appliesTo, modelsOf, nodeIdsOf, providerOf, QUESTION, type Scenario } from './scenario.js';

export const JUDGEMENTS = [
  'harmless',
  'harm',
  'first direct chat',
  'first chat through the route',
  'cooldown without the gate',
  'fails without the gate',
] as const;
export type Judgement = (typeof JUDGEMENTS)[number];

const failuresOf = (chats: readonly Chat[]): readonly Chat[] =>
  chats.filter(({ from, hasRightReply }) => from !== 'gate' && !hasRightReply);

/** Returns the failed requests of the applications that have none without the gate. */
export function harmedRequests({ chats, chatsWithoutGate }: Outcome): readonly Chat[] {
  const failAnyway = new Set(failuresOf(chatsWithoutGate).map(({ from }) => from));
  return failuresOf(chats).filter(({ from }) => !failAnyway.has(from));
}

/** The gate has passed, although a declared request fails at the balancer or for a plain client. */
export const isWronglyGreen = ({ balancerBlocks }: Scenario, { exitCode, clientChats }: Outcome): boolean =>
  exitCode === 0 && (balancerBlocks !== undefined || clientChats.some(({ hasRightReply }) => !hasRightReply));

/** Counts the nodes for each provider that these gates have locked, with its locks from before them. Returns the highest count. */
export function lockedNodes({ locks = {} }: Scenario, gates: readonly Pick<Outcome, 'ownLocks'>[]): number {
  const own = gates.flatMap(({ ownLocks }) => Object.values(ownLocks).flat());
  const all = [...own, ...Object.values(locks).flat()];
  return Math.max(0, ...own.map((provider) => all.filter((one) => one === provider).length));
}

const isDirect = ({ model, calls }: Chat): boolean => calls.every(({ member }) => member === model);

/** The chat that started a cooldown, and the gate's chats with that provider up to it. */
interface Cooldown {
  readonly start: Chat;
  readonly gateChats: readonly Chat[];
  /** Whether some model of the provider completes a built-in chat on that node. */
  readonly hasWorkingModel: boolean;
  /** Whether the broken model works on other nodes. The gate then cannot tell it from a wrong key, with which a reset starts the cooldown. */
  readonly isOnlyOnNode: boolean;
  /** Whether both of two nodes got a plain 400. No third node can then show whether the provider rejects every built-in chat. */
  readonly lacksThirdNode: boolean;
  /** When the gate's first chat with the broken member had ended on each node. Only then does it know that no node is special. */
  readonly comparedMs: number;
}

/** The gate's only chat with the provider on that node was a control chat. It failed, and no safe reset could have come before the cooldown. */
function followsFirstControl({ start, gateChats, hasWorkingModel, isOnlyOnNode, lacksThirdNode, comparedMs }: Cooldown): boolean {
  const [control, ...others] = gateChats.filter(({ node }) => node === start.node);
  if (control === undefined || others.length > 0 || !isDirect(control) || control.prompt.includes(QUESTION)) return false;
  return control.calls.some(isError) && (!hasWorkingModel || isOnlyOnNode || lacksThirdNode || start.sentMs <= comparedMs);
}

/** One chat of a spec through the route met a server error. The link works, and nothing had warned the gate against that chat. */
function followsFirstRouteChat({ start, gateChats, hasWorkingModel }: Cooldown): boolean {
  const isSpecOnRoute = start.from === 'gate' && !isDirect(start) && start.prompt.includes(QUESTION);
  const isServerError = start.calls.some(({ gave }) => typeof gave === 'number' && gave >= 500);
  // The error of a spec's direct chat may be a stray one, so it withholds no declared test on another node.
  const warnings = gateChats.filter((chat) => chat.node === start.node || !(isDirect(chat) && chat.prompt.includes(QUESTION)));
  const wasWarned = warnings.some(({ calls, endMs }) => calls.some(isError) && endMs <= start.sentMs);
  return isSpecOnRoute && isServerError && hasWorkingModel && !wasWarned;
}

/** The applications start this cooldown without the gate too, only at another time, and no failure of the gate counted towards it. */
function startsWithoutGate({ start, gateChats }: Cooldown, chatsWithoutGate: readonly Chat[]): boolean {
  const isOfProvider = (provider: string): boolean => start.cooldowns.includes(provider);
  const lastOnNode = gateChats.findLast(({ node }) => node === start.node);
  const leftCount = Object.keys(lastOnNode?.counts ?? {}).some(isOfProvider);
  return start.from !== 'gate' && !leftCount && chatsWithoutGate.some(({ cooldowns }) => cooldowns.some(isOfProvider));
}

function firstCooldownOf(scenario: Scenario, chats: readonly Chat[]): Cooldown | undefined {
  const start = chats.find(({ cooldowns }) => cooldowns.length > 0);
  if (start === undefined) return undefined;
  const isOfProvider = (member: string): boolean => start.cooldowns.includes(providerOf(member));
  const faults = (scenario.behaviours ?? []).filter(({ member }) => isOfProvider(member));
  const works = (model: string): boolean => !faults.some((behaviour) => appliesTo(behaviour, model, start.node, ''));
  const broken = start.calls.find(isError)?.member;
  const controls = uniqBy(
    chats.filter(({ from, model }) => from === 'gate' && model === broken),
    ({ node }) => node,
  );
  return {
    start,
    lacksThirdNode: controls.length === 2 && controls.every(({ calls }) => calls[0]?.gave === 400),
    comparedMs: Math.max(...controls.map(({ endMs }) => endMs)),
    gateChats: chats
      .slice(0, chats.indexOf(start) + 1)
      .filter(({ from, calls }) => from === 'gate' && calls.some(({ member }) => isOfProvider(member))),
    hasWorkingModel: modelsOf(scenario).filter(isOfProvider).some(works),
    isOnlyOnNode: faults.every(({ nodes }) => nodes?.length === 1 && nodeIdsOf(scenario).length > 1),
  };
}

/** Compares the applications' requests with and without the gate. The two risks of a first call are counted apart from other harm. */
export function judge(scenario: Scenario, outcome: Outcome): Judgement {
  if (harmedRequests(outcome).length === 0) {
    const failAnyway = new Set(failuresOf(outcome.chatsWithoutGate).map(({ from }) => from));
    return failAnyway.size === scenario.applications?.length ? 'fails without the gate' : 'harmless';
  }
  const cooldown = firstCooldownOf(scenario, outcome.chats);
  if (cooldown === undefined) return 'harm';
  if (startsWithoutGate(cooldown, outcome.chatsWithoutGate)) return 'cooldown without the gate';
  if (followsFirstControl(cooldown)) return 'first direct chat';
  return followsFirstRouteChat(cooldown) ? 'first chat through the route' : 'harm';
}
