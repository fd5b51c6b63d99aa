import { defineProviderFault } from './toolkit.js';

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Fault: a provider returns 200 with a truncated JSON document. The proof calls it directly and fails to parse the response. */
export const providerGarbles = defineProviderFault({
  id: 'provider-garbles',
  title: 'a provider returns malformed JSON',
  behaviour: { kind: 'broken-json' },
  replyShowsFault: (reply) => reply?.status === 200 && !isJson(reply.text),
});
