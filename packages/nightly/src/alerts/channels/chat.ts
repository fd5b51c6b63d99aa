import { terminalText } from 'aisbf-check/commands';
import type { Secret } from 'aisbf-check/runs';
import type { Message } from '../alert-text.js';
import { type Channel, messageChannel, postJson } from './channel.js';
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

/** With this many titles, a usual digest stays below the 4,000 characters that Slack recommends. */
const MAX_LISTED_FINDINGS = 15;

/** Slack cuts a text at 40,000 characters (https://docs.slack.dev/reference/methods/chat.postMessage), so one line must not fill it. */
const MAX_SLACK_LINE_LENGTH = 4_000;

export const slack = (url: Secret): Channel =>
  messageChannel('slack', MAX_LISTED_FINDINGS, ({ title, lines }, context) => {
    const text = slackText([title, ...lines].map((line) => shorten(line, MAX_SLACK_LINE_LENGTH)).join('\n'));
    return postJson(url.reveal(), JSON.stringify({ text, mrkdwn: false }), context);
  });

/**
 * Teams limits a message to 28 KB, which fits 5 lines of this length and those of the specs at 3 bytes per character
 * (https://learn.microsoft.com/en-us/microsoftteams/platform/webhooks-and-connectors/how-to/add-incoming-webhook).
 */
const MAX_CARD_LINE_LENGTH = 1_400;

const cardOf = ({ title, lines }: Message) => ({
  type: 'AdaptiveCard',
  $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
  version: '1.4',
  body: [
    cardText(shorten(title, MAX_CARD_LINE_LENGTH), { weight: 'Bolder' }),
    ...lines.map((text) => cardText(shorten(text, MAX_CARD_LINE_LENGTH))),
  ],
});

export const teams = (url: Secret): Channel =>
  messageChannel('teams', MAX_LISTED_FINDINGS, (message, context) => {
    const attachments = [{ contentType: 'application/vnd.microsoft.card.adaptive', content: cardOf(message) }];
    return postJson(url.reveal(), JSON.stringify({ type: 'message', attachments }), context);
  });
