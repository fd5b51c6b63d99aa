import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';

/**
 * When a request may be sent: 0 reads, 1 mutating brackets, 2 direct chats, 3 rotations, 4 autoselects, 5 chats that are to be sent at once,
 * 6 requests of specs that may fail at a provider, 7 what uses a limit up, or may set off a guard.
 */
export type Phase = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7;

const chatPhases = { direct: 2, rotation: 3, autoselect: 4 } as const;

function httpPhase(request: HttpRequest): Phase {
  if (request.step?.mayFailProvider === true) return 6;
  if (request.chat) return request.chat.atOnce ? 5 : chatPhases[request.chat.kind];
  if (request.afterChats === true || request.bearer.kind === 'wrong') return 7;
  return request.effect === 'read' ? 0 : request.effect === 'mutates' ? 1 : 7;
}

/** A bracket waits for the latest of its stimuli, and is never a mere read. */
export function phaseOf(request: ProbeRequest): Phase {
  if (request.step?.exclusiveTest !== undefined) return 1;
  if (request.kind === 'http') return httpPhase(request);
  if (request.kind === 'bracket') {
    const own: Phase = request.effect === 'spends' ? 2 : request.effect === 'mutates' || request.setup.length > 0 ? 1 : 0;
    return request.stimuli.map(httpPhase).reduce((latest, phase) => (phase > latest ? phase : latest), own);
  }
  if (request.kind === 'convergence') return 1;
  return request.effect === 'read' ? 0 : 1;
}
