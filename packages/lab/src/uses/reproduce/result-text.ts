import { dirname } from 'node:path';
import { plural, readableCaseId, shellQuote } from 'aisbf-check/commands';
import { difference, groupBy, uniq } from 'es-toolkit';
import type { Replay, ReplayedResponse } from '../../components/replay/replay.js';
import { parseRequest } from '../../faults/find-fault.js';
import { applicationLine } from './application/application-text.js';
import type { ApplicationRun } from './application/run-application.js';
import { faultsKnownFor } from './candidates.js';
import { causeLines, headlineOf, namedSetup, similarLines, trialName } from './cause-text.js';
import type { FailureSimilarity } from './likeness.js';
import { describeNodeRoutes } from './node-routes.js';
import type { RecordedResults } from './recorded-findings.js';
import type { Search, SearchOptions } from './search.js';
import { engineOfFault } from './test-engine.js';
import { testCommand } from './test-file.js';
import { emptyTrial, type ReproductionTrial } from './trial.js';

export { lostToolsLines } from './cause-text.js';

export const MAX_LISTED = 3;

/** Returns a labelled line for each text. A long list is cut short. */
export function rows(label: string, texts: readonly string[], limit = Number.POSITIVE_INFINITY): readonly string[] {
  const shown = texts.length > limit + 1 ? [...texts.slice(0, limit), `and ${texts.length - limit} more`] : texts;
  return shown.map((text, index) => `  ${(index === 0 ? label : '').padEnd(Math.max(11, label.length + 1))}${text}`);
}

export const replayCommand = (record: string, allow: readonly string[]): string =>
  `aisbf-check replay ${shellQuote(record)}${allow.length === 0 ? '' : ` --allow ${allow.join(',')}`}`;

type Count = Pick<FailureSimilarity, 'same' | 'seen' | 'of'> & Pick<ReproductionTrial, 'outcome'>;

function describeCount({ same, seen, of, outcome }: Count): string {
  // Some findings, such as a warning about a setting, come from no failed test.
  if (of === 0) return outcome === 'not-reproduced' ? 'no such finding in the lab' : 'the same finding as the record';
  return seen === undefined ? `${same} of ${plural(of, 'failure')}` : `${plural(seen, 'intermittent failure')} against ${of} in the record`;
}

export function describeMatch({ likeness, outcome }: Pick<ReproductionTrial, 'likeness' | 'outcome'>): string {
  const { of, more } = likeness;
  const others = more === 0 ? '' : `, and ${of === 0 ? plural(more, 'failure') : more} that the record does not have`;
  return `${describeCount({ ...likeness, outcome })}${others}`;
}

export const trialLine = (trial: ReproductionTrial): string =>
  `${trialName(trial)}: ${trial.failed === undefined ? describeMatch(trial) : `not tried. ${trial.failed}`}`;

export function describeResponse({ status, ending, text, delayMs }: ReplayedResponse): string {
  if (delayMs !== undefined) return 'responds late';
  if (ending === 'hang') return 'hangs';
  if (ending !== undefined) return status === undefined ? 'drops the connection' : 'cuts its response short';
  return text === undefined ? `returns the recorded ${status}` : 'returns the recorded answer';
}

function replayLines({ requests = [], responses = [], providers = [] }: Replay): readonly string[] {
  const replayed = requests.flatMap(({ kind, turns, laterTurns = [] }) =>
    turns
      .flatMap((turn) => responses[turn ?? -1] ?? [])
      .map((response) => {
        const author = response.isFromProvider ? `the provider of ${kind.model}` : (kind.node ?? 'the balancer');
        const turn = kind.earlierReplies === undefined ? '' : ` from turn ${kind.earlierReplies + 1} of the conversation on`;
        return { line: `${author} ${describeResponse(response)}${turn}`, isPartial: [...turns, ...laterTurns].includes(null) };
      }),
  );
  const outages = providers.map(({ provider, nodes, response }) => {
    const callers = nodes === undefined ? '' : ` when called by ${nodes.join(', ')}`;
    return { line: `provider ${provider} ${describeResponse(response)}${callers}`, isPartial: false };
  });
  return Object.entries(groupBy([...outages, ...replayed], ({ line }) => line)).map(([line, alike]) =>
    alike.some(({ isPartial }) => isPartial) ? `${line} for some requests` : line,
  );
}

export function findingRows({ findings }: ReproductionTrial): readonly string[] {
  const lines = findings.map(({ outcome, title, severity, ...count }) =>
    findings.length === 1
      ? title
      : `${outcome.replace('-', ' ')}, ${describeCount({ ...count, outcome })}: ${title}${severity === 'warning' ? ' (a warning)' : ''}`,
  );
  const missing = uniq(findings.flatMap((finding) => finding.missing)).map(readableCaseId);
  return [...rows(findings.length === 1 ? 'finding' : 'findings', lines), ...rows('missing', missing, MAX_LISTED)];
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
    return `the lab shows only ${shown.length} of ${plural(findings.length, 'finding')}, with ${namedSetup(best.trial)}`;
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

/** Returns the command that starts the lab of a written test. */
export function startCommand(test: string, { engine, nodeKind, python }: Pick<SearchOptions, 'engine' | 'nodeKind' | 'python'>): string {
  const realNodes = python === undefined ? ' --node-kind real' : ` --python ${shellQuote(python)}`;
  return `aisbf-check lab --engine ${engine}${nodeKind === 'real' ? realNodes : ''} --from ${shellQuote(dirname(test))}`;
}

interface NextSteps extends Pick<SearchOptions, 'engine' | 'nodeKind' | 'python'> {
  readonly test: string | undefined;
  readonly verify: string;
  readonly application?: readonly ApplicationRun[];
}

export function searchLines(search: Search, recorded: RecordedResults, next: NextSteps): readonly string[] {
  const { test, verify, engine, application = [] } = next;
  const applicationRows = rows('application', application.map(applicationLine));
  const { best } = search;
  const commands = [
    ...rows('start it', test === undefined ? [] : [startCommand(test, next)]),
    ...rows('test it', test === undefined ? [] : [testCommand(test)]),
    ...rows('verify', [`${verify}   # on the cluster, after the repair`]),
  ];
  if (best === undefined || best.trial.outcome === 'not-reproduced') {
    return [
      `NOT REPRODUCED: ${whyNotReproduced(search)}`,
      ...rows('closest', best === undefined ? [] : [trialLine(best.trial)]),
      ...applicationRows,
      ...findingRows(best?.trial ?? emptyTrial(recorded)),
      ...triedRows(search),
      ...knownFaultRows(best?.trial ?? emptyTrial(recorded), faultsTried(search), engine),
      ...commands,
    ];
  }
  const { trial, setup } = best;
  const routes = describeNodeRoutes(search.spec);
  return [
    `${trial.outcome.toUpperCase()} ${headlineOf(trial, routes)}`,
    ...rows('cause', causeLines(best, routes)),
    ...rows('similar', similarLines(trial)),
    ...rows('routes', routes),
    ...rows('replays', replayLines(setup.replay ?? {}), MAX_LISTED),
    ...rows(
      'balancer',
      (setup.hiddenNodes ?? []).map((node) => `sends nothing to ${node}, because the recorded one hid its failures`),
    ),
    ...applicationRows,
    ...rows('matches', [describeMatch(trial)]),
    ...findingRows(trial),
    ...triedRows(search),
    ...commands,
  ];
}
