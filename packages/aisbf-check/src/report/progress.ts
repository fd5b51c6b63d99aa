import type { Finding } from '../model/finding.js';
import { fingerprintOf, identify, standsFor } from '../model/fingerprint.js';
import type { Observation } from '../model/observation.js';
import { plural } from '../model/plural.js';
import type { PaceWait, Planned, RunEvent } from '../record/events.js';
import { oneLine } from './one-line.js';
import { firstPaceWaitText, paceWaitText } from './pace-text.js';
import { terminalText } from './terminal-text.js';
import { TestTally } from './test-tally.js';

export interface ProgressStream {
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
  write(text: string): unknown;
}

export interface Progress {
  /** The run must report its test cases to this tally. */
  readonly tally: TestTally;
  /** The findings that have been announced. */
  readonly announcedFindings: readonly Finding[];
  event(event: RunEvent): void;
  /** Announces a finding that is already certain, before the run ends. */
  finding(finding: Finding): void;
  waiting(components: readonly string[], seconds: number): void;
  /** Shows what the run is waiting for. This goes to the status line: the last line of the terminal, which is overwritten in place. */
  pending(descriptions: readonly string[]): void;
  /** Shows the limit for which the run stands still, until it is called without one. */
  paceWait(limit?: PaceWait['limit']): void;
  /** Shows what the user's command does in the status line, and keeps the line of a run that has ended. */
  command(text: string, hasEnded: boolean): void;
  note(text: string): void;
  /** Reports the announced findings that are not among the final ones. This happens if the cluster changed during the run. */
  revise(final: readonly Finding[]): void;
  /** Clears the status line. On a terminal it also clears the announcements, because the report replaces them. */
  done(): void;
}

const CLEAR_LINE = '\r\u001b[2K';
const CLEAR_LINE_ABOVE = '\u001b[1A\u001b[2K';
/** The number of temporary lines is limited, because lines that scroll off a terminal cannot be cleared. */
const MAX_TEMPORARY_LINES = 10;
const MAX_WAITING_NOTICES = 2;
const MAX_NAMES = 4;
const DEFAULT_COLUMNS = 80;
/** Without a status line, each count takes a line of its own. */
export const LOG_INTERVAL_MS = 10_000;

function listNames(names: readonly string[]): string {
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  return `${names.slice(0, MAX_NAMES).join(', ')}${more}`;
}

function earlyFindingText({ title, severity, evidence }: Finding): string {
  const { failed } = evidence.inside;
  const counts = failed === 0 ? '' : ` (${failed} of ${plural(evidence.inside.of, 'test')} failed)`;
  return `so far: ${severity === 'warning' ? 'warning: ' : ''}${title}${counts}`;
}

/** Returns the store that refused a probe's connection, if any. The refusal is announced at once, because the finding may come only after nodes time out. */
function refusingStoreOf({ question, outcome }: Observation): string | undefined {
  if (outcome.kind !== 'unanswered') return undefined;
  const wasRefused = outcome.message.includes('ECONNREFUSED') && outcome.class === 'store-refused';
  if (!wasRefused) return undefined;
  if (question.kind === 'redis') return 'Redis';
  return question.kind === 'sql' ? 'MySQL' : undefined;
}

export interface StatusLine {
  show(text: string): void;
  clear(): void;
}

export function createStatusLine(out: ProgressStream): StatusLine {
  const write = (text: string): void => {
    if (out.isTTY !== true) return;
    const maxLength = (out.columns || DEFAULT_COLUMNS) - 1;
    out.write(`${CLEAR_LINE}${terminalText(text).slice(0, maxLength)}`);
  };
  return { show: write, clear: () => write('') };
}

export function createProgress(out: ProgressStream): Progress {
  let sent = 0;
  let completions = 0;
  const { show, clear } = createStatusLine(out);
  const announcedFindings: Finding[] = [];
  let temporaryLines = 0;
  const note = (text: string): void => {
    clear();
    out.write(terminalText(`${text}\n`));
    temporaryLines = 0;
  };
  // On a terminal an announcement is temporary, and `done` erases it. In a log it is permanent.
  const announce = (text: string): void => {
    if (out.isTTY !== true) note(oneLine(text));
    else if (temporaryLines < MAX_TEMPORARY_LINES) {
      show(oneLine(text));
      out.write('\n');
      temporaryLines += 1;
    }
  };
  let waitingNotices = 0;
  let lastPlan: Planned | undefined;
  let lastTarget = '';
  let waitingFor: readonly string[] = [];
  let paceWait: string | undefined;
  let hasAnnouncedPace = false;
  let commandText: string | undefined;
  const showStatus = (): void => {
    const activity = waitingFor.length === 0 ? lastTarget : `waiting for ${listNames(waitingFor)}`;
    const parts = paceWait === undefined ? [`${sent} sent, ${plural(completions, 'chat')}`, activity] : [paceWait];
    show([tally.text, commandText, ...parts].filter(Boolean).join(' · '));
  };
  const tally = new TestTally({ onChange: out.isTTY === true ? showStatus : undefined });
  let logTimer: NodeJS.Timeout | undefined;
  let loggedCount: string | undefined;
  const logCount = (): void => {
    const text = [tally.text, commandText].filter(Boolean).join(' · ');
    if (text !== '' && text !== loggedCount) note(text);
    loggedCount = text;
  };
  const announcedStores = new Set<string>();
  const onObservation = (observation: Observation): void => {
    const store = refusingStoreOf(observation);
    if (store !== undefined && !announcedStores.has(store)) {
      announcedStores.add(store);
      announce(`seen: ${store} refused a connection`);
    }
    const { question, outcome } = observation;
    if (outcome.kind === 'withheld' || question.kind === 'command' || out.isTTY !== true) return;
    sent += 1;
    if (question.kind === 'http' && question.chat !== undefined) completions += 1;
    const { node, entry } = question.factors;
    lastTarget = node ?? entry ?? question.kind;
    showStatus();
  };
  return {
    tally,
    announcedFindings,
    note,
    finding(finding) {
      // One cause can give a finding for each spec, route or node.
      if (announcedFindings.some(({ id }) => id === finding.id)) return;
      announcedFindings.push(finding);
      announce(earlyFindingText(finding));
    },
    command(text, hasEnded) {
      commandText = hasEnded ? undefined : text;
      if (hasEnded) note(text);
      showStatus();
    },
    pending(descriptions) {
      waitingFor = descriptions;
      showStatus();
    },
    paceWait(limit) {
      paceWait = limit && paceWaitText(limit);
      // An announcement would be cut at the terminal's width.
      if (limit !== undefined && !hasAnnouncedPace) note(oneLine(firstPaceWaitText(limit)));
      hasAnnouncedPace ||= paceWait !== undefined;
      showStatus();
    },
    waiting(components, seconds) {
      waitingNotices += 1;
      if (waitingNotices <= MAX_WAITING_NOTICES)
        announce(`waiting: a request to ${listNames(components)} has had no response for ${seconds} s`);
    },
    revise(final) {
      const kept = final.map(identify);
      for (const finding of announcedFindings)
        if (!kept.some((whole) => standsFor(whole, fingerprintOf(finding)))) note(`withdrawn: ${oneLine(finding.title)}`);
    },
    event(event) {
      if (event.type === 'planned' && lastPlan !== undefined) {
        const addsOnlyRoutes = event.commandRoutes !== undefined && lastPlan.commandRoutes === undefined;
        if (!addsOnlyRoutes) note('the cause is not proven yet, so more tests will run');
        lastPlan = event;
      } else if (event.type === 'planned') {
        lastPlan = event;
        note(`running ${plural(event.cells.length, 'test')}`);
        if (out.isTTY !== true) logTimer = setInterval(logCount, LOG_INTERVAL_MS).unref();
      } else if (event.type === 'contract-decided') note(event.why);
      else if (event.type === 'observed') onObservation(event.observation);
    },
    done() {
      clearInterval(logTimer);
      clear();
      if (temporaryLines > 0) out.write(CLEAR_LINE_ABOVE.repeat(temporaryLines));
      temporaryLines = 0;
    },
  };
}
