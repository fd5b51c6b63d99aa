import { isFailedProbe } from '../diagnose/facts/failed-probes.js';
import { observationsOf } from '../judge/observer/timing-failures.js';
import { isFailedCase } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { destinationName } from '../model/key.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { outerProbes } from './nesting.js';
import { testName } from './specs/test-name.js';

/** Times are milliseconds since the run began. */
export interface Span {
  readonly key: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** `fail` means that a test failed on the request. Otherwise `unknown` means no response, HTTP 5xx or a provider's error. */
  readonly state: 'pass' | 'unknown' | 'fail';
  /** The name of the first test that failed on the request. */
  readonly failedTest: string | undefined;
}

export interface TimelineRow {
  readonly place: string;
  readonly spans: readonly Span[];
}

function rowNamesOf(request: ProbeRequest): readonly string[] {
  switch (request.kind) {
    case 'http': {
      const { provider } = request.factors;
      const target = destinationName(request.to);
      const isChatWithProvider = request.chat !== undefined && provider !== undefined;
      return isChatWithProvider ? [target, `provider ${provider}`] : [target];
    }
    case 'tls':
      return [destinationName(request.to)];
    case 'sql':
      return ['MySQL'];
    case 'redis':
      return ['Redis'];
    default:
      // The other kinds consist of several requests. Each of those requests is recorded separately, and appears in its own rows.
      return [];
  }
}

const hasBar = ({ question, outcome }: Observation): boolean => outcome.kind !== 'withheld' && rowNamesOf(question).length > 0;

/** Returns a function that gives the keys of the requests for which an observation stands. */
function requestKeysIn({ observations }: RunView['record']): (observation: Observation) => readonly string[] {
  const nested = Map.groupBy(outerProbes(observations), ([, outer]) => outer.question.key);
  const relayedKeys = (label: string): readonly string[] =>
    observations.flatMap(({ question }) =>
      question.kind === 'command' && question.label === label && question.reply && 'key' in question.reply ? question.reply.key : [],
    );
  return ({ question }) => {
    if (question.kind === 'command') return relayedKeys(question.label);
    return nested.get(question.key)?.map(([inner]) => inner.question.key) ?? [question.key];
  };
}

/** Maps the key of each request on which a test failed to that test's name. */
function failedTestsByKey({ record, cases, responses }: RunView): ReadonlyMap<string, string> {
  const keysOf = requestKeysIn(record);
  const decidingKeys = (judged: JudgedCase): readonly string[] => {
    const evidence = observationsOf(judged, responses);
    const [decisive] = evidence;
    // The further evidence holds the controls, which are often good responses of other nodes.
    if (decisive !== undefined && hasBar(decisive)) return [decisive.question.key];
    const { node } = judged.test;
    return evidence.flatMap(keysOf).filter((key) => node === undefined || responses.get(key)?.question.factors.node === node);
  };
  const attempts = cases
    .filter(isFailedCase)
    .flatMap((judged) => [judged, ...(judged.repeats ?? []).map((result) => ({ ...judged, result }))]);
  const entries = attempts
    .filter(isFailedCase)
    .flatMap((judged) => decidingKeys(judged).map((key) => [key, testName(judged.test)] as const));
  return new Map(entries.toReversed());
}

export function timelineOf(view: RunView): readonly TimelineRow[] {
  const failedTests = failedTestsByKey(view);
  const rows = new Map<string, Span[]>(view.ctx.cluster.nodes.map(({ id }) => [id, []]));
  for (const observation of view.record.observations) {
    if (observation.outcome.kind === 'withheld') continue;
    const { question, atMs, durationMs } = observation;
    const failedTest = failedTests.get(question.key);
    const ownState = isFailedProbe(observation) ? 'unknown' : 'pass';
    const state = failedTest === undefined ? ownState : 'fail';
    const span: Span = { key: question.key, fromMs: atMs, toMs: atMs + durationMs, state, failedTest };
    for (const name of rowNamesOf(question)) {
      const row = rows.get(name);
      if (row === undefined) rows.set(name, [span]);
      else row.push(span);
    }
  }
  return [...rows].map(([name, spans]) => ({ place: name, spans })).filter(({ spans }) => spans.length > 0);
}
