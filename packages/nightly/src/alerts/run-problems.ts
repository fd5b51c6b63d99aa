import { type Io, Leftovers, messageOf, terminalText } from 'aisbf-check/commands';
import type { Redactor } from 'aisbf-check/runs';
import { isSubset } from 'es-toolkit';
import type { Alert, AlertKind } from './alert-schema.js';
import { shorten } from './channels/shorten.js';
import type { Outbox } from './outbox.js';

const MAX_PROBLEM_LENGTH = 600;
/** PagerDuty pages only for these kinds, so a problem in any other alert could go unseen. */
const URGENT_KINDS: readonly AlertKind[] = ['new', 'worse'];

const isUrgent = ({ kind }: Alert): boolean => URGENT_KINDS.includes(kind);

/**
 * Collects the files that a run could not write and the test data that it could not remove. Each channel learns of them in two steps:
 * `attachTo` puts them into the urgent alerts about findings, and at the end of the run `alertForUnattached` covers the rest.
 */
export class RunProblems {
  readonly leftovers = new Leftovers();
  readonly #storageFailures = new Set<string>();
  readonly #attachedByChannel = new Map<string, readonly string[]>();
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

  /** Returns an alert if some problem is in no other alert of the channel. No later run resolves it. */
  alertForUnattached(channel: string, cluster: string, at: string): readonly Alert[] {
    if (isSubset(this.#attachedByChannel.get(channel) ?? [], this.#messages)) return [];
    const [fingerprint, title] =
      this.leftovers.messages.length > 0
        ? ['test-data-left', 'The run could not remove its test data']
        : ['storage-failed', 'The run could not store its results'];
    return [{ kind: 'new', cluster, fingerprint, title, severity: 'warning', since: at, runs: 1 }];
  }

  /** Puts the problems into the urgent alerts of an outbox, and notes that its channel has them. */
  attachTo(outbox: Outbox, channel: string, redactor: Redactor): Outbox {
    if (this.#messages.length === 0 || !outbox.due.some(isUrgent)) return outbox;
    this.#attachedByChannel.set(channel, this.#messages);
    const problems = this.#messages.map((message) => shorten(redactor.text(message), MAX_PROBLEM_LENGTH));
    return { ...outbox, due: outbox.due.map((alert) => (isUrgent(alert) ? { ...alert, problems } : alert)) };
  }

  /** Returns an outbox in which a failure of the history becomes one more problem, and stops no delivery. */
  collectFailuresOf(outbox: Outbox): Outbox {
    const tolerant = (note: Outbox['accepted']) => (alerts: readonly Alert[]) => {
      try {
        note(alerts);
      } catch (cause) {
        this.storageFailed(
          `Failed to record an alert in the history: ${messageOf(cause)}. Please check the disk's free space and the permissions.`,
        );
      }
    };
    return { ...outbox, accepted: tolerant(outbox.accepted), failed: tolerant(outbox.failed) };
  }
}
