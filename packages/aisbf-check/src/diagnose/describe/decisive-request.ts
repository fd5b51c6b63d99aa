import { sortBy } from 'es-toolkit';
import { failedOnlyByTiming } from '../../judge/observer/timing-failures.js';
import { casesWithIds, didNotPass, isFailedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { BracketRequest, HttpRequest, ProbeRequest, SqlRequest } from '../../model/probe-request.js';
import { holdsRedacted } from '../../model/redacted.js';
import { CONTROL_CHARACTER, shellQuote } from '../../model/shell-quote.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { isSafeToSendByHand } from '../facts/cooldown-risk.js';
import { involvesSuspects } from '../facts/factors.js';
import { isOfEndedLab, isRepeatableByHand, repeatRequestCommand, safeCurlCommand, safeRerunCommand } from '../phrases/safe-commands.js';
import type { Claim } from '../rule.js';
import { redisCommandOf, sqlTextOf } from './store-commands.js';

interface Failure {
  readonly view: RunView;
  readonly judged: JudgedCase;
  readonly suspects: readonly Suspect[];
}

const isSuspect = ({ suspects }: Failure, node: string): boolean =>
  suspects.some(({ factor, level }) => factor === 'node' && level === node);

function goesToSuspect(failure: Failure, { to }: HttpRequest): boolean {
  const { test } = failure.judged;
  const wentThroughBalancer = test.entry === 'balancer';
  if (wentThroughBalancer) return to.kind === 'balancer';
  const namesNode = failure.suspects.some(({ factor }) => factor === 'node');
  return to.kind === 'node' && (!namesNode || isSuspect(failure, to.id));
}

/** The hint quotes no text from a server, because an interactive zsh would expand that. */
function whatToLookAt(failure: Failure): string {
  const { view, judged, suspects } = failure;
  const aspect = failedOnlyByTiming(judged) ? 'time' : 'response';
  // A comparison with another node helps only if a node or the balancer is suspected.
  const isComparable = suspects.some(({ factor }) => factor === 'node' || factor === 'entry');
  const unsuspectedNode = isComparable ? probedNodesOf(view).find((node) => !isSuspect(failure, node)) : undefined;
  if (unsuspectedNode === undefined) return `look at the ${aspect}`;
  const shellSafeNode = unsuspectedNode.replace(/[^\w.-]/g, '_');
  return `compare the ${aspect} with ${shellSafeNode}`;
}

function curlCommand(failure: Failure, request: HttpRequest): string | undefined {
  const { view, judged } = failure;
  if (!goesToSuspect(failure, request)) return undefined;
  return repeatRequestCommand(view, request, { timed: failedOnlyByTiming(judged) });
}

/** Quotes SQL for the shell. Double quotes are easier to read, and are used unless the shell would expand a character inside them. */
const quoteStatement = (statement: string): string =>
  /["$`\\!]/.test(statement) || CONTROL_CHARACTER.test(statement) ? shellQuote(statement) : `"${statement}"`;

function sqlCommand(request: SqlRequest): string | undefined {
  // A parameter that is an object stands for a token, which must not be printed.
  const needsToken = request.params.some((value) => typeof value === 'object' && value !== null);
  return request.effect === 'read' && !needsToken ? `mysql -e ${quoteStatement(sqlTextOf(request))}` : undefined;
}

/** The chat keeps its original prompt, because the cache key depends on the prompt. */
function bracketCommand(failure: Failure, { stimuli, after }: BracketRequest): string | undefined {
  const { cluster } = failure.view.ctx;
  const chat = stimuli.find((candidate) => isRepeatableByHand(candidate) && goesToSuspect(failure, candidate));
  const lookUp = after.map(({ read }) => read).find((read) => read.kind === 'redis');
  const chatCommand = chat && safeCurlCommand(failure.view, chat, { keepsPrompt: true });
  const lookUpCommand = lookUp && redisCommandOf(lookUp, cluster);
  if (chatCommand === undefined || lookUpCommand === undefined) return undefined;
  const hint = lookUp?.op.name === 'ttl' ? 'the seconds that its cache entry has left, or -2 if there is none' : 'look for its key';
  // A response ends without a line break.
  return `${chatCommand}; echo; ${lookUpCommand}; # ${hint}`;
}

const requestWithKey = (view: RunView, key: string): ProbeRequest | undefined => view.responses.get(key)?.question;

/** The run has removed its test data, so repeating the reads would show nothing. */
const dependsOnTestData = (view: RunView, { result }: JudgedCase): boolean =>
  result.evidence.some((key) => requestWithKey(view, key)?.effect === 'mutates');

function commandOf(failure: Failure, request: ProbeRequest): string | undefined {
  const withComment = (command: string | undefined, comment: string): string | undefined => command && `${command}; # ${comment}`;
  switch (request.kind) {
    case 'http':
      return withComment(curlCommand(failure, request), whatToLookAt(failure));
    case 'sql':
      return withComment(sqlCommand(request), `with the options of ${request.account === 'nodes' ? "the nodes' account" : 'mysql.url'}`);
    case 'redis':
      return withComment(redisCommandOf(request, failure.view.ctx.cluster), 'look at the reply');
    case 'bracket':
      return bracketCommand(failure, request);
    default:
      return undefined;
  }
}

/**
 * Returns the command that repeats the decisive request of a failed test. It is meant for failures that the HTTP status alone does not show.
 * If no such request can be repeated by hand, it returns the command that runs a failed spec again, or else prints the check's help page.
 * The result is empty if the command would be unsafe.
 */
export function decisiveRequestCommand(view: RunView, { explains, finding: { id, culprits } }: Claim): string {
  const isAboutStore = culprits.some(({ factor }) => factor === 'store' || factor === 'setting');
  const cases = sortBy(casesWithIds(view, explains).filter(didNotPass), [
    (judged) => Number(!involvesSuspects(judged, culprits)),
    (judged) => Number(!isFailedCase(judged)),
    // If MySQL or Redis is suspected, requests to it come before requests to nodes, because its own error says more.
    ({ test }) => Number(isAboutStore && (test.node !== undefined || test.entry !== undefined)),
  ]);
  const spec = cases.find(({ test }) => test.check === SPECS_CHECK)?.test.part;
  if (spec !== undefined && isOfEndedLab(view)) return safeRerunCommand(view, { spec }) ?? '';
  for (const judged of cases.filter((candidate) => !dependsOnTestData(view, candidate))) {
    // Each vantage point has its own addresses for the cluster.
    const viewOfLocation = view.vantages?.find(({ vantage }) => vantage === judged.test.vantage) ?? view;
    const [firstKey] = judged.result.evidence;
    const request = firstKey === undefined ? undefined : requestWithKey(view, firstKey);
    // The request of a less relevant test would not show this failure.
    if (request?.kind === 'http' && !isSafeToSendByHand(view, request)) return '';
    const command = request && commandOf({ view: viewOfLocation, judged, suspects: culprits }, request);
    if (command !== undefined && !holdsRedacted(command)) return command;
  }
  if (spec !== undefined) return safeRerunCommand(view, { spec }) ?? '';
  return `aisbf-check explain ${shellQuote(cases[0]?.test.check ?? id)}`;
}
