import { sum } from 'es-toolkit';
import { PACE_KEY } from '../cluster-file/chats-per-minute.js';
import { mapByKnownKey } from '../judge/result-queries.js';
import { plural } from '../model/plural.js';
import { oneLine } from './one-line.js';
import type { PlanDocument } from './plan-document.js';
import { proxyText } from './proxy-text.js';
import { readableCaseId } from './specs/readable-id.js';
import { styleOf } from './style.js';
import type { TerminalOptions } from './terminal.js';
import { terminalText } from './terminal-text.js';
import { wrap } from './wrap.js';

const MIN_WIDTH = 60;
const DEFAULT_WIDTH = 100;
const MAX_WIDTH = 120;
const CASE_COUNT_WIDTH = 9;
/** Aligns the wrapped lines of a problem with the text after `  ! `. */
const PROBLEM_INDENT = 4;

const formatMoney = (amount: number): string => String(Number(amount.toFixed(6)));

type PlannedCases = PlanDocument['cells'];

const MAX_LISTED_SPECS = 50;

type Estimates = Pick<PlanDocument, 'fewest' | 'usual'>;

export const rangeStart = (low: number, high: number): string => (low < high ? `${low} to ` : '');

/** Formats what a healthy cluster is sent, such as `12 to 18 requests, 3 to 9 chats`. */
function rangeText(estimates: readonly Estimates[], showsZeroChats = false): string {
  const rangeOf = (key: 'requests' | 'completions', noun: string): string => {
    const high = sum(estimates.map(({ usual }) => usual[key]));
    return `${rangeStart(sum(estimates.map(({ fewest }) => fewest[key])), high)}${plural(high, noun)}`;
  };
  const showsChats = showsZeroChats || estimates.some(({ usual }) => usual.completions > 0);
  return `${rangeOf('requests', 'request')}${showsChats ? `, ${rangeOf('completions', 'chat')}` : ''}`;
}

/** A failure adds only those later tests of a quick run that can find its cause, so their number is an upper bound. */
function testCountsOf(cases: PlannedCases): { readonly first: string; readonly later: string } {
  const laterCount = cases.filter(({ onlyAfterFailure }) => onlyAfterFailure).length;
  return {
    first: plural(cases.length - laterCount, 'test'),
    later: laterCount === 0 ? '' : `, and up to ${plural(laterCount, 'more test')} after a failure`,
  };
}

function costText(cases: PlannedCases, showsBound: boolean): string {
  const requests = sum(cases.map((test) => test.requests));
  const completions = sum(cases.map((test) => test.completions));
  const chatsText = completions === 0 ? '' : `, ${plural(completions, 'chat')}`;
  const count = testCountsOf(cases).first.padEnd(CASE_COUNT_WIDTH);
  if (showsBound && requests > 0) return `${count} at most ${plural(requests, 'request')}${chatsText}; usually ${rangeText(cases)}`;
  return `${count} ${cases.some(({ usual }) => usual.requests > 0) ? rangeText(cases) : 'no extra requests'}`;
}

function checkLines({ cells }: PlanDocument, showsBound: boolean): readonly string[] {
  const byCheck = [...mapByKnownKey(cells, ({ check }) => check)];
  const width = Math.max(0, ...byCheck.map(([id]) => id.length));
  const textOf = (cases: PlannedCases): string =>
    cases.every(({ onlyAfterFailure }) => onlyAfterFailure) && !showsBound
      ? `only after a failure: up to ${plural(cases.length, 'test')}`
      : `${costText(cases, showsBound)}${testCountsOf(cases).later}`;
  return byCheck.map(([id, cases]) => `  ${id.padEnd(width)}  ${textOf(cases)}`);
}

/** The name comes last in each line, because it may be long. */
function specLines({ cells }: PlanDocument, showAll: boolean, showsBound: boolean): readonly string[] {
  const specCases = cells.filter(({ spec }) => spec !== undefined);
  const specs = [...mapByKnownKey(specCases, ({ spec = '' }) => spec)].map(([name, cases]) => ({
    name,
    cost: costText(cases, showsBound),
  }));
  if (specs.length === 0) return [];
  const shown = showAll ? specs : specs.slice(0, MAX_LISTED_SPECS);
  const width = shown.reduce((widest, { cost }) => Math.max(widest, cost.length), 0);
  const overflowNote = shown.length === specs.length ? [] : [`  … and ${specs.length - shown.length} more; --all lists each`];
  return [
    `${plural(specs.length, 'spec')}:`,
    ...shown.map(({ name, cost }) => `  ${cost.padEnd(width)}  ${oneLine(name)}`),
    ...overflowNote,
  ];
}

function purposeLines({ purposes }: PlanDocument): readonly string[] {
  const rows = purposes.map(({ purpose, fewest, completions }) => ({ purpose, range: `${rangeStart(fewest, completions)}${completions}` }));
  const width = Math.max(0, ...rows.map(({ range }) => range.length));
  const lines = rows.map(({ purpose, range }) => `  ${range.padStart(width)}  ${oneLine(purpose)}`);
  return lines.length === 0 ? [] : ['Chats of a healthy run:', ...lines];
}

const caseLines = ({ cells }: PlanDocument): readonly string[] =>
  cells.map(({ id, requests, completions, onlyAfterFailure }) => {
    const completionsText = completions === 0 ? '' : ` + ${plural(completions, 'chat')}`;
    return `  ${readableCaseId(id)}  ${plural(requests, 'request')}${completionsText}${onlyAfterFailure ? ', only after a failure' : ''}  (test id ${id})`;
  });

function unknownProvidersLine({ sentinelFirst }: PlanDocument): readonly string[] {
  const { routes, failoverShows } = sentinelFirst;
  if (routes.length === 0) return [];
  const failoverNote = failoverShows
    ? 'A failover is detected in Redis, and stops further calls.'
    : 'Add "redis" to the cluster file to detect a failover too.';
  return [
    `Without a global token the providers behind ${routes.join(', ')} are unknown. To avoid cooldowns, each route is called on one node at a time, until the first provider failure. ${failoverNote}`,
  ];
}

const repeatsLine = ({ repeats: { requests } }: PlanDocument): readonly string[] =>
  requests === 0
    ? []
    : [`If a failure has several explanations, the run repeats at most ${plural(requests, 'request')} to find the cause.`];

function budgetLine({ budget, worstCase }: PlanDocument): string {
  if (budget === null) return 'no budget is declared';
  const limits = (['requests', 'completions', 'tokens', 'cost'] as const).flatMap((name) => {
    const limit = budget[name];
    return limit === undefined ? [] : [{ name: name === 'completions' ? 'chats' : name, limit, needed: worstCase[name] ?? 0 }];
  });
  const limitsText = limits.map(({ name, limit }) => `${limit} ${name}`).join(', ');
  const exceeded = limits.filter(({ limit, needed }) => needed > limit).map(({ name }) => name);
  const fitText = exceeded.length === 0 ? 'the plan fits' : `the plan may need more ${exceeded.join(' and ')}: the rest is skipped`;
  return `budget: ${limitsText}; ${fitText}`;
}

function answerLimitLine({ worstCase, maxAnswerTokens }: PlanDocument, showsBound: boolean): readonly string[] {
  // Only the upper bound has a number of tokens.
  if (worstCase.completions === 0 || (maxAnswerTokens === undefined && !showsBound)) return [];
  return maxAnswerTokens === undefined
    ? [
        'The run adds no max_tokens to chats, so the number of tokens is an estimate. If all your models accept that field, you can set limits.maxAnswerTokens.',
      ]
    : [`Chats without max_tokens of their own get max_tokens ${maxAnswerTokens} (limits.maxAnswerTokens).`];
}

const identityBudgetLine = ({ completionsForAll }: PlanDocument): readonly string[] =>
  completionsForAll === undefined
    ? []
    : [`On each node only one identity calls each route: for all identities, set budget: { completions: ${completionsForAll} } or more.`];

function waitText({ pace }: PlanDocument): string {
  if (pace === undefined || pace.usualWaitMinutes === 0) return '';
  const minutes = `${rangeStart(pace.fewestWaitMinutes, pace.usualWaitMinutes)}${plural(pace.usualWaitMinutes, 'minute')}`;
  return `\n  waits        about ${minutes}, at ${plural(pace.chatsPerMinute, 'chat')} a minute for each provider (${PACE_KEY})`;
}

const rangeLine = ({ fewest, usual }: PlanDocument): readonly string[] =>
  fewest.completions < usual.completions
    ? [
        'The lower figures assume that each rotation has one preferred member and a spare, and the higher ones that three members take turns.',
      ]
    : [];

function commandLine({ command, cells }: PlanDocument): readonly string[] {
  const tests = cells.filter(({ spec }) => spec !== undefined && spec === command);
  const chatsIn = (estimate: keyof Estimates): number => sum(tests.map((test) => test[estimate].completions));
  const chats = `${rangeStart(chatsIn('fewest'), chatsIn('usual'))}${plural(chatsIn('usual'), 'chat')}`;
  return chatsIn('usual') === 0
    ? []
    : [`Each chat of ${command} costs ${chats}. The plan does not run the command, and counts one such chat.`];
}

const BOUND_LINE = 'The upper bound includes store commands, every retry after a failure, and 16 members in each rotation.';
const ALL_LINE = '--all lists each test with its upper bound, and the checks that do not apply.';

export function renderPlan(document: PlanDocument, options: TerminalOptions): string {
  const style = styleOf(options.color);
  const width = Math.min(MAX_WIDTH, Math.max(MIN_WIDTH, options.width ?? DEFAULT_WIDTH));
  const { worstCase, cells } = document;
  const cost = worstCase.cost === undefined ? '' : `, cost ${formatMoney(worstCase.cost)}`;
  const showAll = options.all === true;
  // The upper bound is far above any real run, so it matters only for a budget.
  const showsBound = showAll || document.budget !== null;
  const bound = `at most ${plural(worstCase.requests, 'request')}, ${plural(worstCase.completions, 'chat')}, ${plural(worstCase.tokens, 'token')}${cost}`;
  const { first, later } = testCountsOf(cells);
  const total = `${first}${later}\n  healthy run  about ${rangeText([document], true)}${waitText(document)}${showsBound ? `\n  upper bound  ${bound}` : ''}`;
  const contractLine = document.assumed
    ? `The AISBF release is detected when the run starts; planned as ${document.contract}.`
    : `contract ${document.contract}`;
  const allowed = document.allow.length === 0 ? 'reading only' : `reading, ${document.allow.join(', ')}`;
  const blocks = [
    `${style.bold(document.cluster)}  ${total}`,
    purposeLines(document).join('\n'),
    (showAll ? caseLines(document) : checkLines(document, showsBound)).join('\n'),
    specLines(document, showAll, showsBound).join('\n'),
    (showAll ? document.notApplicable : []).map(({ check, why }) => `  ${style.dim(`not applicable ${check}: ${why}`)}`).join('\n'),
    document.problems.map((problem) => `  ${style.yellow('!')} ${wrap(problem, width, PROBLEM_INDENT)}`).join('\n'),
    [
      contractLine,
      `allowed: ${allowed}`,
      budgetLine(document),
      ...answerLimitLine(document, showsBound),
      ...identityBudgetLine(document),
      ...(document.proxy === undefined ? [] : [`proxy: ${proxyText(document.proxy)}`]),
      ...unknownProvidersLine(document),
      ...commandLine(document),
      ...repeatsLine(document),
      ...rangeLine(document),
      ...(showsBound ? [BOUND_LINE] : []),
      ...(showAll ? [] : [ALL_LINE]),
      'Nothing was sent.',
    ]
      .map((line) => wrap(line, width))
      .join('\n'),
  ];
  return terminalText(`${blocks.filter((block) => block !== '').join('\n\n')}\n`);
}
