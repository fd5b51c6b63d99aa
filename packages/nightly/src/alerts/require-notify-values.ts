import { type Cluster, ClusterFileError } from 'aisbf-check';
import { notifySecrets } from 'aisbf-check/runs';

/**
 * Verifies that the environment variables and files named under `notify:` exist. Only commands that notify need them, and call this before probing.
 * @throws {ClusterFileError}
 */
export function requireNotifyValues(notify: Cluster['notify'], file = ''): void {
  if (notify === undefined) return;
  const secrets = notifySecrets(notify).flatMap((secret) => (secret.reveal() === '' ? [secret.name] : []));
  const addresses = [notify.pagerduty?.url, notify.github?.api].flatMap((url) => url?.match(/(?<=\$\{)\w+/g) ?? []);
  const reasons = [...new Set([...secrets, ...addresses])].map((name) =>
    /^\w+$/.test(name) ? `the environment variable ${name} is not set` : `the file ${name} cannot be read`,
  );
  if (reasons.length === 0) return;
  const summary = `Failed to read the notification settings: ${reasons.join('; ')}. Please provide the value, or remove its channel from notify.`;
  throw new ClusterFileError(file, [], { summary });
}
