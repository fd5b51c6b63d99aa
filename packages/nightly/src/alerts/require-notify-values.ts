import { type Cluster, ClusterFileError, notifySecrets } from 'aisbf-check/runs';

/** Matches the NAME in a `${NAME}`. Such a reference stays in a URL if the variable is not set. */
const UNEXPANDED_VARIABLE = /(?<=\$\{)\w+/g;
const VARIABLE_NAME = /^\w+$/;

type Notify = NonNullable<Cluster['notify']>;

function missingValues(notify: Notify): readonly string[] {
  // A secret's `name` is its environment variable or file. Its value is empty if that variable or file is missing.
  const missingSecrets = notifySecrets(notify)
    .filter((secret) => secret.reveal() === '')
    .map(({ name }) => name);
  const missingInUrls = [notify.pagerduty?.url, notify.github?.api].flatMap((url) => url?.match(UNEXPANDED_VARIABLE) ?? []);
  return [...new Set([...missingSecrets, ...missingInUrls])];
}

/** Drops the channels that lack a variable or a file, so that the others can report that mistake. */
export function withUsableChannels({ remindAfterHours, ...channels }: Notify): Notify {
  const usable = Object.entries(channels).filter(([name, settings]) => missingValues({ remindAfterHours, [name]: settings }).length === 0);
  return { remindAfterHours, ...Object.fromEntries(usable) };
}

/**
 * Verifies that the environment variables and files named under `notify:` exist. Commands that send alerts call this before they start a run.
 * @param file the configuration file to name in the error
 * @throws {ClusterFileError}
 */
export function requireNotifyValues(notify: Cluster['notify'], file = ''): void {
  if (notify === undefined) return;
  const reasons = missingValues(notify).map((name) =>
    VARIABLE_NAME.test(name) ? `the environment variable ${name} is not set` : `the file ${name} cannot be read`,
  );
  if (reasons.length === 0) return;
  const summary = `Failed to read the notification settings: ${reasons.join('; ')}. Please provide the value, or remove its channel from notify.`;
  throw new ClusterFileError(file, [], { summary });
}
