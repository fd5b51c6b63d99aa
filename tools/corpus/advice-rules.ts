import type { Assessment, RunView } from 'aisbf-check/runs';
import { repeatCommand } from '../../packages/aisbf-check/src/report/repeat.js';

// These rules read the printed commands and the raw responses, and share no code with the guard.

interface Chat {
  readonly node: string;
  readonly model: string;
  readonly providers: readonly string[];
  readonly result: 'completed' | 'provider-error' | 'other';
}

/** A node passes on the error of its provider's client library in these words. */
const PROVIDER_ERROR = /Error code: \d{3}|Connection error/;

function chatsToNodes({ responses }: RunView): readonly Chat[] {
  return [...responses.all()].flatMap(({ question, outcome }): readonly Chat[] => {
    if (question.kind !== 'http' || question.chat === undefined || question.to.kind !== 'node') return [];
    const model = /"model":"[^"]+"/.exec(JSON.stringify(question.body ?? null))?.[0] ?? question.path;
    const chat = { node: question.to.id, model, providers: (question.chat.providers ?? []).filter((name) => !name.startsWith('user/')) };
    if (question.chat.kind !== 'direct' || outcome.kind !== 'answered' || outcome.answer.kind !== 'http')
      return [{ ...chat, result: 'other' }];
    if (outcome.answer.status === 200) return [{ ...chat, result: 'completed' }];
    return [{ ...chat, result: PROVIDER_ERROR.test(outcome.answer.body) ? 'provider-error' : 'other' }];
  });
}

/** Returns one line for each way in which following the report could start a cooldown. */
export function brokenAdviceRules({ view, document: { findings, remarks = [] } }: Assessment): readonly string[] {
  const { allow, nodes, entry } = view.ctx.cluster;
  const chats = chatsToNodes(view);
  const failures = chats.filter(({ result }) => result === 'provider-error');
  if (failures.length === 0 || allow.includes('harm')) return [];
  const repeats = view.cases.flatMap((judged) => (judged.result.status === 'pass' ? [] : (repeatCommand(judged, view) ?? [])));
  const commands = [...findings.map(({ next }) => next), ...repeats];
  const namesIn = (sentence: RegExp) => sentence.exec(findings[0]?.firstCheck ?? remarks.join('\n'))?.[1]?.split(/, | and /) ?? [];
  const nodesToRepair = [...namesIn(/, so repair (.+?) first/), ...namesIn(/Repair (?!the cause)([^.]+?) first, and then enable/)];
  const providersInCooldown = namesIn(/This run has put (.+?) into cooldown/);
  const warnedNodes = [...nodesToRepair, ...namesIn(/has completed a chat on (.+?)\. To end the risk/)];
  const suspects = findings.flatMap(({ culprits }) => culprits).map(({ level }) => level);
  const needlessRepairs = nodesToRepair
    .filter((node) => !suspects.includes(node))
    .map((node) => `says to repair ${node}, which is no suspect`);
  const mistakes = failures.flatMap(({ node, providers }) => {
    const overProvider = chats.filter((chat) => chat.providers.some((provider) => providers.includes(provider)));
    const workingNodes = overProvider.filter(({ result }) => result === 'completed').map((chat) => chat.node);
    if (workingNodes.includes(node)) return [];
    const urls = [nodes.find(({ id }) => id === node)?.url, entry?.url];
    const sendsChat = (command: string): boolean =>
      urls.some((url) => command.includes(`${url}/`)) && overProvider.some(({ model }) => command.includes(model));
    // Enabling a provider on every node also clears the failures that each node counts.
    const isWarned = warnedNodes.includes(node) || providers.every((provider) => providersInCooldown.includes(provider));
    return [
      ...(commands.some(sendsChat) ? [`offers a chat over ${providers.join()}, which has failed on ${node}`] : []),
      ...(workingNodes.length > 0 && !isWarned ? [`does not warn of the failure that ${node} still counts`] : []),
    ];
  });
  const offersRun = warnedNodes.length > 0 && commands.some((command) => /aisbf-check (diagnose|gate|replay)/.test(command));
  return [...new Set(mistakes), ...needlessRepairs, ...(offersRun ? ['offers the run that it warns against'] : [])];
}
