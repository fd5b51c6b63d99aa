import { binomial, chanceOfExcess, type Rate } from '../../../patterns/chance.js';

/** The highest probability with which a coin, tossed for each request, may give the counts of a finding. */
const MAX_CHANCE_OF_COIN = 0.05;
/** A coin fails too often to stand for a rare failure, so the counts must also be unlikely at the rate that was seen. */
const MAX_CHANCE_AT_SEEN_RATE = 0.15;

/**
 * True if the failures at the suspects, and their absence elsewhere, are more than chance would give.
 * @param choices the number of ways to choose as many suspects, any of which would have looked as special
 */
export function isBeyondChance(inside: Rate, passesElsewhere: number, choices: number): boolean {
  const chanceOfCoin = choices * 2 ** -(passesElsewhere + inside.failed) * binomial(inside.of, inside.failed);
  const isUnlikelyForCoin = Math.min(chanceOfCoin, choices * 2 ** -passesElsewhere) <= MAX_CHANCE_OF_COIN;
  return isUnlikelyForCoin && chanceOfExcess(inside, { failed: 0, of: passesElsewhere }) <= MAX_CHANCE_AT_SEEN_RATE;
}
