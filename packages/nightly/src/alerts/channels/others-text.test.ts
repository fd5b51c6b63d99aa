import { expect, test } from 'vitest';
import { cardText, slackText } from './chat.js';
import { mailHeader } from './email.js';

const NAME = 'shop **bold** [link](http://127.0.0.1/x) <!channel> & <http://127.0.0.1|x>\u0007';

test('escapes links and mentions in a name for Slack', () => {
  expect(slackText(NAME)).toBe('shop **bold** [link](http://127.0.0.1/x) &lt;!channel&gt; &amp; &lt;http://127.0.0.1|x&gt;');
});

test('puts a name into a card element that does not parse Markdown', () => {
  expect(cardText(NAME)).toEqual({ type: 'RichTextBlock', inlines: [{ type: 'TextRun', text: NAME.slice(0, -1) }] });
});

test('a name cannot inject a mail header', () => {
  expect(mailHeader('New in shop\r\nBcc: others@127.0.0.1')).toBe('New in shop Bcc: others@127.0.0.1');
});
