import { expect, test } from 'vitest';
import { cardText, slackText } from './chat.js';
import { mailHeader } from './email.js';

const NAME = 'shop **bold** [link](http://127.0.0.1/x) <!channel> & <http://127.0.0.1|x>\u0007';

test('Slack reads no link and no mention in a name', () => {
  expect(slackText(NAME)).toBe('shop **bold** [link](http://127.0.0.1/x) &lt;!channel&gt; &amp; &lt;http://127.0.0.1|x&gt;');
});

test('a card shows a name as it is, in the one element that reads no Markdown', () => {
  expect(cardText(NAME)).toEqual({ type: 'RichTextBlock', inlines: [{ type: 'TextRun', text: NAME.slice(0, -1) }] });
});

test('a name begins no other header of a mail', () => {
  expect(mailHeader('New in shop\r\nBcc: others@127.0.0.1')).toBe('New in shop Bcc: others@127.0.0.1');
});
