import type { CommandKit } from 'aisbf-check/commands';

export const daysParser =
  ({ InvalidArgumentError }: Pick<CommandKit, 'InvalidArgumentError'>) =>
  (text: string): number => {
    const days = Number(text.replace(/d$/, ''));
    if (!Number.isInteger(days) || days < 1) throw new InvalidArgumentError('enter a number of days, such as 30d.');
    return days;
  };
