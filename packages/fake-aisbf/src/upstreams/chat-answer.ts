import { type Completion, firstChoice, wordToRepeat } from './prompt.js';
import type { ProviderState } from './provider-state.js';
import { matchingRules, type ScriptRule } from './script.js';

export interface ChatAnswer {
  /** The message, or the arguments of the tool call as JSON. */
  readonly text: string;
  /** The name of the tool that the answer calls. */
  readonly tool?: string;
}

/**
 * A scripted model calls only a tool that it was offered, so a test notices when `tools` get lost on the way. It does not answer a
 * tool's result with another call, which would keep an agent in its loop.
 */
function mayCall(tool: string, { tools, toolChoice, endsWithToolResult }: Completion): boolean {
  return tools.includes(tool) && toolChoice !== 'none' && !endsWithToolResult;
}

function scriptedAnswer({ text, json, toolCall }: ScriptRule, request: Completion): ChatAnswer | undefined {
  if (text !== undefined) return { text };
  if (json !== undefined) return { text: JSON.stringify(json) };
  if (toolCall === undefined || !mayCall(toolCall.name, request)) return undefined;
  return { tool: toolCall.name, text: JSON.stringify(toolCall.arguments ?? {}) };
}

function forcedCall({ tools, toolChoice }: Completion): ChatAnswer | undefined {
  if (toolChoice === 'auto' || toolChoice === 'none') return undefined;
  const tool = toolChoice === 'required' ? tools[0] : tools.find((name) => name === toolChoice.function.name);
  return tool === undefined ? undefined : { tool, text: '{}' };
}

/** Decides what a fake provider replies to a chat. `number` counts its completions, from 1. */
export function chatAnswer(state: ProviderState, number: number, request: Completion): ChatAnswer {
  // An autoselect's selection prompt quotes the client's prompt, so the script must not be applied to it.
  const choice = firstChoice(request.text);
  if (choice !== undefined) {
    return { text: wordToRepeat(request.text) ?? `<aisbf_model_autoselection>${state.select ?? choice}</aisbf_model_autoselection>` };
  }
  if (state.behaviour.kind === 'same-text') return { text: state.behaviour.text ?? 'Certainly. Here is what you wanted.' };
  // The checker identifies responses by a repeated word, so a broad script rule must not replace it.
  const word = wordToRepeat(request.text);
  if (word !== undefined) return { text: word };
  const scripted = matchingRules(state.script ?? [], { ...request, provider: state.name })
    .map((rule) => scriptedAnswer(rule, request))
    .find((answer) => answer !== undefined);
  const greeting = `hello from ${state.name} n=${number} model=${request.model}`;
  return scripted ?? forcedCall(request) ?? { text: greeting };
}
