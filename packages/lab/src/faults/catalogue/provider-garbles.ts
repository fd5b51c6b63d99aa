import { defineProviderFault } from '../toolkit.js';

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

export const providerGarbles = defineProviderFault({
  id: 'provider-garbles',
  title: 'a provider returns malformed JSON',
  behaviour: { kind: 'broken-json' },
  replyShowsFault: (reply) => reply?.status === 200 && !isJson(reply.text),
});
