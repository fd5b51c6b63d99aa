import type { Variant } from './definition.js';

const droppedForOllama = <const Part extends string>(part: Part) =>
  ({
    firstCheck: `Nodes drop ${part} for the provider type ollama. Give {answerers} an OpenAI-compatible type and endpoint, or change the members of the route.`,
  }) as const;

const LIMIT_OF_PROVIDER = {
  cause: 'The provider has a limit of its own, or the context is full',
  check: 'check whether a direct request to its endpoint is cut off at the same point',
} as const;

/** Where to look first for each clue in a failed chat. */
export const CLUE_ADVICE = {
  spelling: {
    layer: 'route',
    adviceFits: 'any',
    firstCheck: 'Have the application send the model {accepted}. Nodes do not accept {sent} on this path.',
  },
  path: {
    adviceFits: 'any',
    firstCheck: 'Have the application call {chatPath}. If a balancer should map its path to that one, check the rules of that balancer.',
  },
  'market-reference': {
    layer: 'route',
    fix: null,
    adviceFits: 'any',
    firstCheck: '{remedy} Below /api/u, nodes read a model with a second slash as OWNER/PROVIDER/MODEL, an offer on the market.',
  },
  'prompt-blocked': {
    layer: 'node',
    adviceFits: 'any',
    firstCheck:
      "Look at feature_controls.prompt_security in aisbf.json: the nodes' scanner rates this prompt as a high risk. Have the application reword the prompt, or switch block_high_risk_prompts off. A provider, model or route can override that setting.",
  },
  'own-error': {
    layer: 'node',
    adviceFits: 'any',
    firstCheck:
      "Search a node's log for the quoted error. Then look for the policy or route that it names in aisbf.json, providers.json, rotations.json and autoselect.json.",
  },
  exception: {
    layer: 'node',
    adviceFits: 'any',
    likely: [
      {
        cause: 'This request, combined with a setting of its route, triggers a bug in this release',
        check: 'check whether a short chat on that route succeeds',
      },
      { cause: "The nodes' image or packages are broken", check: 'check whether they changed with the last deployment' },
    ],
    firstCheck: "Search a node's log for the quoted error. The lines before it say what the node was doing with the request.",
  },
  'not-called': {
    layer: null,
    adviceFits: 'any',
    likely: [
      { cause: 'The providers are disabled, locked or in cooldown', check: 'check whether GET /api/v1/providers/health says so' },
      { cause: 'A token limit or content filter of the route leaves no member', check: 'look at its members in rotations.json' },
    ],
    firstCheck: "Read a node's log for one such chat. It says why the node skipped each provider.",
  },
  split: {
    layer: 'node',
    firstCheck:
      'Compare the size of the request with max_request_tokens and default_max_request_tokens in rotations.json and providers.json. A node sends a larger request in parts.',
  },
  'cut-off': {
    layer: null,
    likely: [
      { cause: 'The nodes add a limit from their files', check: 'check whether it equals the number of tokens in the reply' },
      LIMIT_OF_PROVIDER,
    ],
    firstCheck: "Look for max_tokens and default_max_tokens in the nodes' providers.json, rotations.json and autoselect.json.",
  },
  'cut-off-with-limit': {
    layer: null,
    likely: [
      { cause: 'max_tokens of the request is too low', check: 'check whether the reply is complete with a higher one' },
      LIMIT_OF_PROVIDER,
    ],
    firstCheck:
      "Have the application raise max_tokens of the request, and then do so in the spec. If the application sends none, look for max_tokens and default_max_tokens in the nodes' providers.json, rotations.json and autoselect.json.",
  },
  overlong: {
    layer: null,
    likely: [
      { cause: 'One of several servers behind that endpoint is broken', check: 'check whether the wrong replies all come from one' },
      { cause: 'The model sometimes repeats itself or thinks for too long', check: 'check whether that ends with a lower temperature' },
    ],
    firstCheck:
      'Send the request several times to the endpoint of {answerers}, and read the long replies. The right ones end far below the token limit, so find out why the model does not stop.',
  },
  'same-text': {
    likely: [
      { cause: 'One of several servers behind that endpoint is stuck', check: 'check whether the text comes from only one' },
      { cause: 'A filter or gateway of the provider replaces some replies', check: 'check whether its log or settings have that text' },
    ],
    firstCheck:
      "Send a short chat several times to each server behind the endpoint of {suspects}, and restart one that returns this text. Then clear the nodes' response cache, which may hold it.",
  },
  'still-streaming': {
    layer: null,
    fix: null,
    firstCheck:
      'Find out why the reply is this long, or have the application cap it with max_tokens. Only if your application waits for such a reply, raise the time limit.',
  },
  filtered: { firstCheck: 'Compare the prompt with the content filter of the account at {answerers}.' },
  spare: {
    likely: [
      { cause: '{preferred} rejects or fails this request', check: "check whether a node's log has its error" },
      { cause: 'The nodes skip it for a cooldown, token limit or content filter', check: 'check whether their log has no call to it' },
    ],
    firstCheck:
      "Find out why {preferred} did not serve this request, although the route prefers it. Read a node's log, or run diagnose with --disambiguate to get its error.",
  },
  'spare-after-error': {
    firstCheck: 'Start with the quoted error for {preferred}. The route prefers that member, but a fallback member responded instead.',
  },
  'unlisted-member': {
    likely: [
      {
        cause: 'Another member fails, and {answerers} is its fallback',
        check: "check whether the failing node's log has that member's error",
      },
      {
        cause: 'The route chooses {answerers}, which cannot serve this request',
        check: 'check whether that log has no call to another member',
      },
    ],
    firstCheck:
      'Check the log of a failing node to see why {answerers} responded: nodes fail over silently. With a global token in the cluster file, a run tests each member on each node.',
  },
  'failover-notice': {
    firstCheck:
      "Check a node's log to see why the first member failed. If the application cannot handle the notice, switch notify_on_failover off in rotations.json.",
  },
  'short-prompt': {
    likely: [
      {
        cause: 'The nodes condense the messages',
        check: 'check whether the model has condense_context and a small context_size in their files',
      },
      {
        cause: 'The provider cuts the prompt, or does not count all of it',
        check: 'check whether a direct request to its endpoint reports the same count',
      },
    ],
    firstCheck:
      "Check whether the whole prompt reaches {answerers}. `aisbf-check reproduce --config` with the nodes' files shows what they forward.",
  },
  'choice-dropped': {
    firstCheck:
      'Nodes drop tool_choice for this provider type. Give {answerers} an OpenAI-compatible type and endpoint, or change the members of the route.',
  },
  'named-choice-dropped': {
    firstCheck:
      'Have the application offer only that tool, and send tool_choice "required", which nodes pass on. Or give {answerers} another provider type than codex.',
  },
  tools: droppedForOllama('tools'),
  images: droppedForOllama('images'),
  'dropped-field': {
    likely: [
      { cause: 'The model needs {fields}, which nodes drop', check: "check whether the provider's reply is right only with it" },
      { cause: 'The problem is the model, the prompt or the expectation', check: 'check whether its reply is wrong both times' },
    ],
    firstCheck:
      "Send the request to the provider's own endpoint, with and without {fields}. If that changes the result, have the application use the prompt or a tool to get the same effect.",
  },
} as const satisfies Readonly<Record<string, Variant>>;

export type ClueVariant = keyof typeof CLUE_ADVICE;
