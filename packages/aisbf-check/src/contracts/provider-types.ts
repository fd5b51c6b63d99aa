import type { Contract } from './contract.js';

type Quirks = Pick<Contract, 'quirks'>;

/** These types are presets of the type `openai` and share its code (aisbf/providers/preconfigured_openai.py of 0.99.87). */
const OPENAI_PRESETS = `
  abliteration ai21 aihubmix aiml apertis assemblyai_llm azure_openai baseten cerebras charity_engine chutes clarifai codestral
  cohere cometapi compactifai crusoe dashscope databricks deepinfra deepseek docker_model_runner empower featherless_ai
  fireworks_ai friendliai galadriel github_models gmi gradient_ai groq helicone heroku huggingface hyperbolic infinity jina_ai
  lambda_ai llamafile llamagate lm_studio maritalk meta_llama minimax mistral moonshot morph nano_gpt nebius nlp_cloud novita
  nscale nvidia_nim oobabooga openrouter ovhcloud perplexity poe predibase publicai sambanova sarvam scaleway snowflake synthetic
  tabbyapi together_ai veniceai vercel_ai_gateway vllm volcengine voyage wandb_inference xai xiaomi_mimo xinference zai
`
  .trim()
  .split(/\s+/);

/** With the quirk `openai-type-fails`, a chat over one of these types raises a Python NameError in the node. */
const TYPES_WITH_NAME_ERROR: ReadonlySet<string> = new Set(['openai', 'anthropic', ...OPENAI_PRESETS]);

/** Only the streams of these types were measured to arrive with their last chunk and `[DONE]`. */
const TYPES_WITH_WHOLE_STREAMS: ReadonlySet<string> = new Set(['kilo', 'kilocode']);

/** True if the release returns 500 for every chat over this provider type, before it calls the provider (docs/internals/aisbf 12.B 1). */
export const failsEveryChat = ({ quirks }: Quirks, type: string): boolean =>
  quirks.has('openai-type-fails') && TYPES_WITH_NAME_ERROR.has(type);

/**
 * True if a streamed chat fails, and thereby makes all nodes suspend the provider for a while (docs/internals/aisbf 12.B 10).
 * @param type the provider's type, or `''` if it is unknown; an unknown provider may be an Ollama provider, so it counts as one
 */
export const isHarmedByStreams = ({ quirks }: Quirks, type: string): boolean =>
  quirks.has('ollama-streams-harm') && (type === 'ollama' || type === '');

/** True if the release may drop the last chunk and `[DONE]` from the streams of this provider type (docs/internals/aisbf 12.B 10). */
export const mayEndStreamsEarly = ({ quirks }: Quirks, type: string): boolean =>
  quirks.has('sdk-streams-cut') && !TYPES_WITH_WHOLE_STREAMS.has(type);
