import { dirname } from 'node:path';
import { plural, readableCaseId, shellQuote } from 'aisbf-check/commands';
import { difference, groupBy, uniq } from 'es-toolkit';
import { parseRequest } from '../faults/find-fault.js';
import type { Replay, ReplayedResponse } from '../replay/replay.js';
import { faultsKnownFor } from './candidates.js';
import type { FailureSimilarity } from './likeness.js';
import { describeNodeRoutes } from './node-routes.js';
import type { RecordedResults } from './recorded-findings.js';
import type { Search, SearchOptions } from './search.js';
import { lostItsTools } from './spec-failures.js';
import { engineOfFault } from './test-engine.js';
import { testCommand } from './test-file.js';
import { type Attempt, emptyTrial, type ReproductionTrial } from './trial.js';

export const MAX_LISTED = 3;

/** Returns a labelled line for each text. A long list is cut short. */
export function rows(label: string, texts: readonly string[], limit = Number.POSITIVE_INFINITY): readonly string[] {
  const shown = texts.length > limit + 1 ? [...texts.slice(0, limit), `and ${texts.length - limit} more`] : texts;
  return shown.map((text, index) => `  ${(index === 0 ? label : '').padEnd(11)}${text}`);
}

export const replayCommand = (record: string, allow: readonly string[]): string =>
  `aisbf-check replay ${shellQuote(record)}${allow.length === 0 ? '' : ` --allow ${allow.join(',')}`}`;

export function trialName({ faults, replays }: Pick<ReproductionTrial, 'faults' | 'replays'>): string {
  const injected = faults.length === 0 ? [] : [`the ${faults.length === 1 ? 'fault' : 'faults'} ${faults.join(', ')}`];
  return [...(replays ? ['the recorded responses'] : []), ...injected].join(' and ') || 'the recorded routes alone';
}

const describeCount = ({ same, seen, of }: Pick<FailureSimilarity, 'same' | 'seen' | 'of'>): string =>
  seen === undefined ? `${same} of ${plural(of, 'failure')}` : `${plural(seen, 'intermittent failure')} against ${of} in the record`;

export function describeMatch({ likeness }: Pick<ReproductionTrial, 'likeness'>): string {
  return `${describeCount(likeness)}${likeness.more === 0 ? '' : `, and ${likeness.more} that the record does not have`}`;
}

export const trialLine = (trial: ReproductionTrial): string =>
  `${trialName(trial)}: ${trial.failed === undefined ? describeMatch(trial) : `not tried. ${trial.failed}`}`;

export function describeResponse({ status, ending, text, delayMs }: ReplayedResponse): string {
  if (delayMs !== undefined) return 'responds late';
  if (ending === 'hang') return 'hangs';
  if (ending !== undefined) return status === undefined ? 'drops the connection' : 'cuts its response short';
  return text === undefined ? `returns the recorded ${status}` : 'returns the recorded answer';
}

function replayLines({ requests = [], responses = [] }: Replay): readonly string[] {
  const replayed = requests.flatMap(({ kind, turns }) =>
    turns
      .flatMap((turn) => responses[turn ?? -1] ?? [])
      .map((response) => {
        const author = response.isFromProvider ? `the provider of ${kind.model}` : (kind.node ?? 'the balancer');
        return { line: `${author} ${describeResponse(response)}`, isPartial: turns.includes(null) };
      }),
  );
  return Object.entries(groupBy(replayed, ({ line }) => line)).map(([line, alike]) =>
    alike.some(({ isPartial }) => isPartial) ? `${line} for some requests` : line,
  );
}

export function findingRows({ findings }: ReproductionTrial): readonly string[] {
  const lines = findings.map(({ outcome, title, severity, ...count }) =>
    findings.length === 1
      ? title
      : `${outcome.replace('-', ' ')}, ${describeCount(count)}: ${title}${severity === 'warning' ? ' (a warning)' : ''}`,
  );
  const missing = uniq(findings.flatMap((finding) => finding.missing)).map(readableCaseId);
  return [...rows(findings.length === 1 ? 'finding' : 'findings', lines), ...rows('missing', missing, MAX_LISTED)];
}

export const lostToolsLines = ({ view }: Attempt): readonly string[] =>
  view?.cells.some((testCase) => lostItsTools(view, testCase))
    ? ['the chat reaches a provider of the type ollama, to which nodes pass no tools']
    : [];

function causeLines(best: Attempt, routes: readonly string[]): readonly string[] {
  if (best.trial.outcome === 'replayed') return ['not known: a replay shows only the symptom'];
  if (best.trial.faults.length > 0 || routes.length > 0)
    return ['this is one cause that gives these failures; your cluster may have another'];
  return [lostToolsLines(best)[0] ?? 'the tests contradict the routes of all nodes, or need data that the lab lacks'];
}

/** Returns the ids of the faults that were injected, at whatever targets. */
const faultsTried = ({ trials }: Search): readonly string[] =>
  uniq(trials.flatMap(({ faults, failed }) => (failed === undefined ? faults.map((name) => parseRequest(name).id) : [])));

function triedRows(search: Search): readonly string[] {
  const faults = faultsTried(search);
  return rows('tried', [faults.length === 0 ? 'no fault' : `${plural(faults.length, 'fault')}: ${faults.join(', ')}`]);
}

function whyNotReproduced(search: Search): string {
  const { best, trials, untried } = search;
  if (untried > 0) return `the time ran out with ${plural(untried, 'trial')} left. Please raise --within`;
  const failure = trials.every(({ failed }) => failed !== undefined) ? trials[0]?.failed : undefined;
  if (failure !== undefined) return `the record's tests could not run in the lab. ${failure.replaceAll(/\s*\n\s*/g, ' ')}`;
  const findings = best?.trial.findings ?? [];
  const shown = findings.filter(({ outcome }) => outcome !== 'not-reproduced');
  if (best !== undefined && shown.length > 0)
    return `the lab shows only ${shown.length} of ${plural(findings.length, 'finding')}, with ${trialName(best.trial)}`;
  const hasReplayed = trials.some(({ replays }) => replays);
  const replay = hasReplayed ? 'nor did the recorded responses' : 'and they have no HTTP response to replay';
  if (faultsTried(search).length > 0) return `no fault that was tried gave these failures in a lab of this cluster's shape, ${replay}`;
  return `the lab has no fault that fits these failures in a cluster of this shape, ${hasReplayed ? 'and the recorded responses did not give them' : replay}`;
}

/** A fault may need something that this lab lacks, such as containers or another kind of route. */
function knownFaultRows({ findings }: ReproductionTrial, tried: readonly string[], engine: SearchOptions['engine']): readonly string[] {
  const faults = difference(uniq(findings.filter(({ outcome }) => outcome === 'not-reproduced').flatMap(faultsKnownFor)), tried);
  const lines = faults.map((fault) => {
    const needed = engineOfFault(fault) ?? engine;
    const hint = needed === engine ? '' : `, and needs --engine ${needed}`;
    return `the fault ${fault} gives such a finding in the lab's own cluster${hint}: aisbf-check explain ${fault}`;
  });
  return rows('known', lines, MAX_LISTED);
}

interface NextSteps extends Pick<SearchOptions, 'engine' | 'nodeKind'> {
  readonly test: string | undefined;
  readonly verify: string;
}

export function searchLines(search: Search, recorded: RecordedResults, { test, verify, engine, nodeKind }: NextSteps): readonly string[] {
  const { best } = search;
  const labOptions = `--engine ${engine}${nodeKind === 'real' ? ' --node-kind real' : ''}`;
  const commands = [
    ...rows('start it', test === undefined ? [] : [`aisbf-check lab ${labOptions} --from ${shellQuote(dirname(test))}`]),
    ...rows('test it', test === undefined ? [] : [testCommand(test)]),
    ...rows('verify', [`${verify}   # on the cluster, after the repair`]),
  ];
  if (best === undefined || best.trial.outcome === 'not-reproduced') {
    return [
      `NOT REPRODUCED: ${whyNotReproduced(search)}`,
      ...rows('closest', best === undefined ? [] : [trialLine(best.trial)]),
      ...findingRows(best?.trial ?? emptyTrial(recorded)),
      ...triedRows(search),
      ...knownFaultRows(best?.trial ?? emptyTrial(recorded), faultsTried(search), engine),
      ...commands,
    ];
  }
  const { trial, setup } = best;
  const routes = describeNodeRoutes(search.spec);
  return [
    `${trial.outcome.toUpperCase()} with ${trialName(trial)}`,
    ...rows('cause', causeLines(best, routes)),
    ...rows('routes', routes),
    ...rows('replays', replayLines(setup.replay ?? {}), MAX_LISTED),
    ...rows('matches', [describeMatch(trial)]),
    ...findingRows(trial),
    ...triedRows(search),
    ...commands,
  ];
}
