/** Firewall rules recognise the `openai` packages by these headers. */
export const OPENAI_HEADERS = {
  Python: { 'user-agent': 'OpenAI/Python 1.51.0', 'x-stainless-lang': 'python', 'x-stainless-retry-count': '0' },
  JavaScript: { 'user-agent': 'OpenAI/JS 6.49.0', 'x-stainless-lang': 'js', 'x-stainless-retry-count': '0' },
} as const;
