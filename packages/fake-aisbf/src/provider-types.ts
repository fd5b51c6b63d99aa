/** AISBF's provider types, and the keys that each accepts. The contract tests compare both with the releases. */

/** These types are presets of the type `openai` and share its code (aisbf/providers/preconfigured_openai.py). */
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

export const OPENAI_TYPES: readonly string[] = ['openai', ...OPENAI_PRESETS];
export const KILO_TYPES: readonly string[] = ['kilo', 'kilocode'];

/** With the quirk `openai-type-fails`, a node raises a Python NameError when it builds a provider of one of these types. */
export const TYPES_WITH_NAME_ERROR: readonly string[] = [...OPENAI_TYPES, 'anthropic'];

export const PROVIDER_TYPES: readonly string[] = [
  ...TYPES_WITH_NAME_ERROR,
  ...KILO_TYPES,
  ...['ollama', 'google', 'codex', 'coderai', 'claude', 'kiro', 'qwen', 'runpod'],
];

interface TypeAndKey {
  readonly type: string;
  readonly api_key?: unknown;
}

const keyOf = ({ api_key }: Partial<TypeAndKey>): string => (typeof api_key === 'string' ? api_key : '');

/** The names of the fields in AISBF's files that hold a secret. */
export const SECRET_FIELD: RegExp = /(key|secret|password|token|authorization)$/i;

/** AISBF takes these texts for a missing key. */
export const meansNoKey = (key: string): boolean => ['', 'placeholder', 'YOUR_API_KEY', 'none', 'null'].includes(key.trim());

/** AISBF's example files have keys such as `YOUR_GOOGLE_API_KEY`. */
export const hasPlaceholderKey = (provider: Partial<TypeAndKey>): boolean => keyOf(provider).trim().startsWith('YOUR_');

/** Whether a node refuses to build the provider because of its key. No type consults `api_key_required` for this. */
export function hasRejectedKey(provider: TypeAndKey): boolean {
  const checksKey = [...TYPES_WITH_NAME_ERROR, 'google', 'runpod'].includes(provider.type);
  return checksKey && (keyOf(provider).trim() === '' || hasPlaceholderKey(provider));
}

/** Whether a type that takes either a key or a login sees no key, and so looks for a stored login. */
export function fallsBackToLogin(provider: TypeAndKey): boolean {
  const key = keyOf(provider);
  if (KILO_TYPES.includes(provider.type)) return ['', 'placeholder'].includes(key);
  if (provider.type === 'codex') return meansNoKey(key);
  return provider.type === 'claude' && key === '';
}
