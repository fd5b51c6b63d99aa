import { z } from 'zod';
import { type ExternalValueSchemas, nonEmptyString, positiveInteger } from './value-schemas.js';

const optional = z.exactOptional;

/** `token` is the schema of any secret value. Webhook addresses use it too, because whoever knows one can post to it. */
export const notifySchema = ({ token, httpUrl }: Pick<ExternalValueSchemas, 'token' | 'httpUrl'>) =>
  z
    .strictObject({
      remindAfterHours: positiveInteger.default(72).describe('An ongoing finding is reported again after this many hours.'),
      slack: optional(token).describe('Incoming webhook of Slack.'),
      teams: optional(token).describe('Webhook of a Teams workflow.'),
      // Users may also write only the address, which is expanded to `{ url }` before validation. `meta` makes editors accept that form.
      webhook: optional(
        z
          .strictObject({ url: token, key: optional(token).describe('Signs each body with HMAC-SHA256.') })
          .meta({ type: ['object', 'string'] }),
      ).describe('Gets each notification as JSON: an address, or { url, key }.'),
      pagerduty: optional(
        z.strictObject({
          routingKey: token.describe('The integration key of the service, as a variable or { file: PATH }.'),
          url: httpUrl.prefault('https://events.pagerduty.com').describe('The address of the Events API.'),
        }),
      ).describe('Opens and resolves incidents in PagerDuty.'),
      email: optional(
        z.strictObject({
          smtp: token.describe('smtps://USER:PASSWORD@HOST'),
          from: nonEmptyString.describe('The sender.'),
          to: z.array(nonEmptyString).min(1, 'list at least one recipient').describe('The recipients.'),
        }),
      ).describe('Sends each notification by email.'),
      github: optional(
        z.strictObject({
          repository: z
            .string()
            .regex(/^[\w.-]+\/[\w.-]+$/, 'must be OWNER/NAME')
            .describe('OWNER/NAME of the repository.'),
          token,
          api: httpUrl.prefault('https://api.github.com').describe('The address of the API, for GitHub Enterprise.'),
        }),
      ).describe('Opens, comments on and closes an issue for each finding.'),
    })
    .describe('Who is notified of new and resolved findings by aisbf-check nightly.');
