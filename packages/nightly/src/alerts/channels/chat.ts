import type { Secret } from 'aisbf-check';
import { terminalText } from 'aisbf-check/commands';
import type { Alert } from '../alert-schema.js';
import { alertDetailLines, alertTitle } from '../alert-text.js';
import { type Channel, postJson } from './channel.js';
import { shorten } from './shorten.js';

/**
 * Escapes a text for Slack. Even with `mrkdwn: false`, Slack treats these 3 characters as markup for links and mentions
 * (https://docs.slack.dev/messaging/formatting-message-text#escaping).
 */
export const slackText = (text: string): string =>
  terminalText(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/**
 * Wraps a text for an adaptive card. It uses a `TextRun`, which shows text literally; a `TextBlock` parses Markdown and has no escaping
 * (https://adaptivecards.io/explorer/TextRun.html).
 */
export const cardText = (text: string, style: { readonly weight?: 'Bolder' } = {}) => ({
  type: 'RichTextBlock',
  inlines: [{ type: 'TextRun', text: terminalText(text), ...style }],
});

export const slack = (url: Secret): Channel => ({
  name: 'slack',
  send: (alert, context) =>
    postJson(
      url.reveal(),
      JSON.stringify({ text: slackText([alertTitle(alert), ...alertDetailLines(alert)].join('\n')), mrkdwn: false }),
      context,
    ),
});

/**
 * Teams limits a message to 28 KB, which fits 5 lines of this length and those of the specs at 3 bytes per character
 * (https://learn.microsoft.com/en-us/microsoftteams/platform/webhooks-and-connectors/how-to/add-incoming-webhook).
 */
const MAX_CARD_LINE_LENGTH = 1_400;

const cardOf = (alert: Alert) => ({
  type: 'AdaptiveCard',
  $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
  version: '1.4',
  body: [
    cardText(shorten(alertTitle(alert), MAX_CARD_LINE_LENGTH), { weight: 'Bolder' }),
    ...alertDetailLines(alert).map((text) => cardText(shorten(text, MAX_CARD_LINE_LENGTH))),
  ],
});

export const teams = (url: Secret): Channel => ({
  name: 'teams',
  send: (alert, context) => {
    const attachments = [{ contentType: 'application/vnd.microsoft.card.adaptive', content: cardOf(alert) }];
    return postJson(url.reveal(), JSON.stringify({ type: 'message', attachments }), context);
  },
});
