import { markdownCode, markdownText } from 'aisbf-check/commands';
import { ServiceError } from 'aisbf-check/runs';
import type { Alert } from '../alert-schema.js';
import { alertDetailLines, alertTitle } from '../alert-text.js';
import type { Channel } from './channel.js';
import { createIssuesClient, type Github, type Issues } from './github-issues.js';
import { shorten } from './shorten.js';

/** GitHub's documentation names no limits; it rejects titles above 256 characters and bodies above 65,536 with HTTP 422. */
const MAX_TITLE_LENGTH = 256;
/** This limit for each line keeps an alert's body below GitHub's limit. */
const MAX_LINE_LENGTH = 4_000;
/** GitHub responds with one of these if the token lacks a permission. */
const PERMISSION_STATUSES = [401, 403, 404];

/** Returns the hidden marker by which the issue of a finding is found again. */
const issueMarker = ({ cluster, fingerprint }: Alert): string => `<!-- aisbf-check ${encodeURIComponent(`${cluster}/${fingerprint}`)} -->`;

/** The next command goes into a code block unchanged, so that it can be copied. */
function textOf(alert: Alert): string {
  const { next, ...withoutCommand } = alert;
  const lines = [alertTitle(alert), ...alertDetailLines(withoutCommand)].map((line) => markdownText(shorten(line, MAX_LINE_LENGTH)));
  const commandLines = next ? ['Next:', markdownCode(next, 'sh')] : [];
  return `${[...lines, ...commandLines].join('\n\n')}\n`;
}

async function createOrUpdateIssue(issues: Issues, alert: Alert): Promise<void> {
  const issue = await issues.find(issueMarker(alert));
  const state = alert.kind === 'resolved' ? 'closed' : 'open';
  if (issue === undefined) {
    if (state === 'open') await issues.create(shorten(alert.title, MAX_TITLE_LENGTH), `${textOf(alert)}\n${issueMarker(alert)}`);
    return;
  }
  await issues.comment(issue.number, textOf(alert));
  // Whoever removed the spec may have closed the issue.
  if (issue.state !== state && alert.kind !== 'untested') await issues.setState(issue.number, state);
}

function withAdvice(error: unknown, repository: string): unknown {
  if (!(error instanceof ServiceError)) return error;
  const { isTemporary, status } = error.failure;
  const mayLackPermission = !isTemporary && status !== undefined && PERMISSION_STATUSES.includes(status);
  if (!mayLackPermission) return error;
  const advice = `check that notify.github.token has the permission "issues: write" in ${repository}`;
  return new ServiceError(error.message, { ...error.failure, cause: error, advice });
}

/** Keeps one GitHub issue for each finding: it comments on changes, closes the issue when the finding is resolved, and reopens it if it returns. */
export function github(settings: Github): Channel {
  let issues: Issues | undefined;
  return {
    name: 'github',
    async send(alert, context) {
      issues ??= createIssuesClient(settings, context);
      try {
        await createOrUpdateIssue(issues, alert);
      } catch (error) {
        // The issue may have been created despite the error, so the next attempt must fetch the lists again.
        issues = undefined;
        throw withAdvice(error, settings.repository);
      }
    },
  };
}
