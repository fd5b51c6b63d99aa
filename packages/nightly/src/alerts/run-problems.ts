import { type Io, Leftovers, messageOf, terminalText } from 'aisbf-check/commands';
import type { Redactor } from 'aisbf-check/runs';
import type { Alert, AlertKind } from './alert-schema.js';
import { shorten } from './channels/shorten.js';
import type { Outbox } from './outbox.js';

const MAX_PROBLEM_LENGTH = 600;
/** PagerDuty pages only for these kinds, so a problem in any other alert could go unseen. */
const URGENT_KINDS: readonly AlertKind[] = ['new', 'worse'];

/** Collects the files that a run could not write and the test data that it could not remove, for its alerts. */
export class RunProblems {
  readonly leftovers = new Leftovers();
  readonly #storageFailures = new Set<string>();
  readonly #toldCountByChannel = new Map<string, number>();
  /** The value of `shareChatTexts`. */
  mayQuoteSpecs = false;

  constructor(private readonly stderr: Io['stderr']) {}

  /** Logs that a file could not be written, read or deleted. */
  readonly storageFailed = (error: unknown): void => {
    const message = messageOf(error);
    if (!this.#storageFailures.has(message)) this.stderr.write(terminalText(`${message}\n`));
    this.#storageFailures.add(message);
  };

  get #messages(): readonly string[] {
    return [...(this.mayQuoteSpecs ? this.leftovers.messages : this.leftovers.listedMessages), ...this.#storageFailures];
  }

  /** Returns an alert of their own, if the channel has not been told of all problems. No later run resolves it. */
  alertsFor(channel: string, cluster: string, at: string): readonly Alert[] {
    if (this.#messages.length === (this.#toldCountByChannel.get(channel) ?? 0)) return [];
    const [fingerprint, title] =
      this.leftovers.messages.length > 0
        ? ['test-data-left', 'The run could not remove its test data']
        : ['storage-failed', 'The run could not store its results'];
    return [{ kind: 'new', cluster, fingerprint, title, severity: 'warning', since: at, runs: 1 }];
  }

  /** Adds the problems to the alerts of an outbox. A failure of the history becomes one more problem, and stops no delivery. */
  addTo(outbox: Outbox, channel: string, redactor: Redactor): Outbox {
    const problems = this.#messages.map((message) => shorten(redactor.text(message), MAX_PROBLEM_LENGTH));
    if (outbox.due.some(({ kind }) => URGENT_KINDS.includes(kind))) this.#toldCountByChannel.set(channel, problems.length);
    const tolerant = (note: Outbox['accepted']) => (alerts: readonly Alert[]) => {
      try {
        note(alerts);
      } catch (cause) {
        this.storageFailed(
          `Failed to record an alert in the history: ${messageOf(cause)}. Please check the disk's free space and the permissions.`,
        );
      }
    };
    return {
      due: outbox.due.map((alert) => (problems.length > 0 && URGENT_KINDS.includes(alert.kind) ? { ...alert, problems } : alert)),
      previous: outbox.previous,
      accepted: tolerant(outbox.accepted),
      failed: tolerant(outbox.failed),
    };
  }
}
