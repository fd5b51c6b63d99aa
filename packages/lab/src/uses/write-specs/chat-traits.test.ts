import { expect, test } from 'vitest';
import { agentOf, traitsOf } from './chat-traits.js';

test.each([
  ['You help customers. Be brief.', 'You help customers. Be kind.'],
  ['Today is 2027-01-09T10:00:00Z, and you help.', 'Today is 2027-11-10T23:59:01Z, and you help.'],
  ['On Saturday, Jan. 9th, 2027 at 9 am you help.', 'On Monday, May 31st, 2027 at 11 PM you help.'],
  ['Heute ist Samstag, der 9. Januar 2027.', 'Heute ist Montag, der 1. März 2027.'],
  ['今天是2027年1月9日星期六。你写标题。', '今天是2027年1月11日星期一。你写标题。'],
  ['You handle case 3f2a9c1e-abcd-4c55-9d0e-5b8f6a7c2d41.', 'You handle case 77b04c55-9d0e-4bbb-8ccc-1234567890ab.'],
  ['You help customers\nName: Anna', 'You help customers\r\nName: Ben'],
])('%j and %j are one agent', (one, other) => {
  expect(agentOf(one)).toBe(agentOf(other));
});

test.each([
  ['Write a title.', 'Translate the ticket.'],
  ['You sell to B2B customers.', 'You sell to B2C customers.'],
  ['Today, on Jan. 9, you write titles.', 'Today, on Jan. 9, you translate.'],
  ['# Role\n\nYou write titles.', '# Role\n\nYou translate.'],
  ['<role>\nYou write titles.\n</role>', '<role>\nYou translate.\n</role>'],
  ['You are an assistant that\nwrites titles.', 'You are an assistant that\ntranslates.'],
  ['你写标题。', '你翻译。'],
])('%j and %j are two agents', (one, other) => {
  expect(agentOf(one)).not.toBe(agentOf(other));
});

test('a text in parts is no attachment, and a developer message is a system prompt', () => {
  const text = { type: 'text', text: 'Be brief.' };
  const messages = [
    { role: 'developer', content: [text] },
    { role: 'assistant', content: null },
    { role: 'user', content: [text, { type: 'image_url' }, { type: 'file' }, { type: 'image_url' }] },
  ];
  expect(traitsOf({ messages })).toEqual({ attachments: ['file', 'image_url'], systemPrompt: 'Be brief.' });
});
