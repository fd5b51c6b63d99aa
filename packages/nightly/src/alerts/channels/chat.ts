import type { Secret } from 'aisbf-check';
import { terminalText } from 'aisbf-check/commands';
import { detailsOf, titleOf } from '../alert.js';
import type { Alert } from '../alert-schema.js';
import { type Channel, postJson } from './channel.js';
import { shorten } from './shorten.js';

/**
 * A text for Slack, sent with `mrkdwn: false`: three signs are read as markup all the same, and so begin links and mentions
 * (https://docs.slack.dev/messaging/formatting-message-text#escaping).
 */
export const slackText = (text: string): string =>
  terminalText(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/**
 * A text in an adaptive card. A `TextBlock` would read Markdown in it, and has no escape; a `TextRun` shows it as it is
 * (https://adaptivecards.io/explorer/TextRun.html).
 */
export const cardText = (text: string, style: { readonly weight?: 'Bolder' } = {}) => ({
  type: 'RichTextBlock',
  inlines: [{ type: 'TextRun', text: terminalText(text), ...style }],
});

/** An incoming webhook of Slack. */
export const slack = (url: Secret): Channel => ({
  name: 'slack',
  send: (alert, context) =>
    postJson(url.reveal(), JSON.stringify({ text: slackText([titleOf(alert), ...detailsOf(alert)].join('\n')), mrkdwn: false }), context),
});

/**
 * A message may have 28 KB: five lines of this length, at three bytes a character
 * (https://learn.microsoft.com/en-us/microsoftteams/platform/webhooks-and-connectors/how-to/add-incoming-webhook).
 */
const MAX_CARD_LINE_LENGTH = 1_700;

const cardOf = (alert: Alert) => ({
  type: 'AdaptiveCard',
  $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
  version: '1.4',
  body: [
    cardText(shorten(titleOf(alert), MAX_CARD_LINE_LENGTH), { weight: 'Bolder' }),
    ...detailsOf(alert).map((text) => cardText(shorten(text, MAX_CARD_LINE_LENGTH))),
  ],
});

/** A webhook of a Teams workflow, which takes an adaptive card. */
export const teams = (url: Secret): Channel => ({
  name: 'teams',
  send: (alert, context) => {
    const attachments = [{ contentType: 'application/vnd.microsoft.card.adaptive', content: cardOf(alert) }];
    return postJson(url.reveal(), JSON.stringify({ type: 'message', attachments }), context);
  },
});
