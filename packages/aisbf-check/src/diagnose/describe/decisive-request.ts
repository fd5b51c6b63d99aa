import { sortBy } from 'es-toolkit';
import { cameLate } from '../../judge/observer/timing-failures.js';
import { casesNamed, didNotPass, failed, nodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { BracketRequest, HttpRequest, ProbeRequest, SqlRequest } from '../../model/probe-request.js';
import { shellQuote } from '../../model/shell-quote.js';
import { involvesSuspects } from '../facts/factors.js';
import type { Claim } from '../rule.js';
import { curlOf } from './curl.js';
import { repeatChat } from './failed-request.js';
import { redisCommandOf, statementOf } from './store-commands.js';

/** One test that the finding explains, with the suspects of that finding. */
interface Failure {
  readonly view: RunView;
  readonly testCase: JudgedCase;
  readonly suspects: readonly Suspect[];
}

/** Whether a request changes nothing, and needs no session, temporary token or client address. */
const standsAlone = ({ effect, bearer, jar, fromAddress }: HttpRequest): boolean =>
  effect !== 'mutates' && bearer.kind !== 'ephemeral' && jar === undefined && fromAddress === undefined;

const isSuspect = ({ suspects }: Failure, node: string): boolean =>
  suspects.some(({ factor, level }) => factor === 'node' && level === node);

function goesToSuspect(failure: Failure, { to }: HttpRequest): boolean {
  if (failure.testCase.cell.entry === 'balancer') return to.kind === 'balancer';
  const namesNode = failure.suspects.some(({ factor }) => factor === 'node');
  return to.kind === 'node' && (!namesNode || isSuspect(failure, to.id));
}

/** Returns the hint for the command's shell comment. It quotes no text from a server, because an interactive zsh would expand that. */
function whatToLookAt(failure: Failure): string {
  const { view, testCase, suspects } = failure;
  const what = cameLate(testCase) ? 'time' : 'response';
  const hasControl = suspects.some(({ factor }) => factor === 'node' || factor === 'entry');
  const control = hasControl ? nodesOf(view).find((node) => !isSuspect(failure, node)) : undefined;
  return control === undefined ? `look at the ${what}` : `compare the ${what} with ${control.replace(/[^\w.-]/g, '_')}`;
}

function curlCommand(failure: Failure, request: HttpRequest): string | undefined {
  const command = standsAlone(request) && goesToSuspect(failure, request) ? repeatChat(failure.view, request) : undefined;
  return cameLate(failure.testCase) ? command?.replace('curl -sS -i', "curl -sS -i -w '\\n%{time_total} s\\n'") : command;
}

/** Double quotes keep the strings of a statement readable, but a shell expands some characters in them. */
const quoteStatement = (statement: string): string => (/["$`\\!]/.test(statement) ? shellQuote(statement) : `"${statement}"`);

function sqlCommand(request: SqlRequest): string | undefined {
  const needsToken = request.params.some((value) => typeof value === 'object' && value !== null);
  return request.effect === 'read' && !needsToken ? `mysql -e ${quoteStatement(statementOf(request))}` : undefined;
}

/** A chat and the look-up of its cache entry show their result only together. The chat keeps its prompt, because that decides the key. */
function bracketCommand(failure: Failure, { stimuli, after }: BracketRequest): string | undefined {
  const { cluster } = failure.view.ctx;
  const chat = stimuli.find((stimulus) => standsAlone(stimulus) && goesToSuspect(failure, stimulus));
  const lookUp = after.map(({ read }) => read).find((read) => read.kind === 'redis');
  const [send, find] = [chat && curlOf(chat, cluster), lookUp && redisCommandOf(lookUp, cluster)];
  if (send === undefined || find === undefined) return undefined;
  return `${send}; ${find}; # ${lookUp?.op.name === 'ttl' ? 'the seconds that its cache entry has left, or -2 if there is none' : 'look for its key'}`;
}

/** A read that looked for test data shows nothing once that data is removed. */
const restsOnTestData = (view: RunView, { verdict }: JudgedCase): boolean =>
  verdict.evidence.some((key) => view.seen.get(key)?.question.effect === 'mutates');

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
 * Returns the command that repeats the request on which a failed test was judged, where its status does not show the failure. If every such
 * request needs a session or test data, it returns the command that shows the page of the check, which describes its steps.
 */
export function decisiveRequest(view: RunView, { explains, finding: { id, culprits: suspects } }: Claim): string {
  const isAboutStore = suspects.some(({ factor }) => factor === 'store' || factor === 'setting');
  const cases = sortBy(casesNamed(view, explains).filter(didNotPass), [
    (testCase) => Number(!involvesSuspects(testCase, suspects)),
    (testCase) => Number(!failed(testCase)),
    // A store's own error says more than the error that it causes on a node.
    ({ cell }) => Number(isAboutStore && (cell.node !== undefined || cell.entry !== undefined)),
  ]);
  for (const testCase of cases.filter((candidate) => !restsOnTestData(view, candidate))) {
    // Each vantage point has its own addresses.
    const seenFrom = view.vantages?.find(({ vantage }) => vantage === testCase.cell.vantage) ?? view;
    const request = view.seen.get(testCase.verdict.evidence[0] ?? '')?.question;
    const command = request && commandOf({ view: seenFrom, testCase, suspects }, request);
    if (command !== undefined) return command;
  }
  return `aisbf-check explain ${shellQuote(cases[0]?.cell.check ?? id)}`;
}
