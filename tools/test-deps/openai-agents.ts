// Tests import the packages through this module, because only modules in this folder can resolve them.
export { Agent, OpenAIProvider, Runner, setTracingDisabled, tool } from '@openai/agents';
export { z } from 'zod';
