import type { Writable } from 'node:stream';
import { confirm, isCancel, log, multiselect, type Option, select, text } from '@clack/prompts';
import { omitUndefined } from '../../model/omit-undefined.js';
import { Cancelled, type Choice, type Dialog } from './dialog.js';

const MAX_VISIBLE_ITEMS = 12;

/** The clack library reports Ctrl-C by returning a symbol. */
function unlessCancelled<T>(answer: T | symbol): T {
  if (isCancel(answer) || typeof answer === 'symbol') throw new Cancelled('cancelled');
  return answer;
}

const optionOf = ({ value, label, hint }: Choice<string>): Option<string> => ({ value, label, ...omitUndefined({ hint }) });

async function unlessAborted<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  if (signal.aborted) throw new Cancelled('cancelled');
  let onAbort = (): void => undefined;
  const aborted = new Promise<never>((_resolve, reject) => {
    onAbort = () => reject(new Cancelled('cancelled'));
    signal.addEventListener('abort', onAbort, { once: true });
  });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/** Implements the prompts of `init` with the clack library. They are written to `output` (stderr), so that stdout has only results. */
export function clackDialog(output: Writable, signal: AbortSignal): Dialog {
  // Clack returns a plain string, so the option is looked up to restore its narrower type.
  const chosenValue = <T extends string>(options: readonly Choice<T>[], value: string): T => {
    const chosen = options.find((option) => option.value === value);
    if (chosen === undefined) throw new Cancelled('nothing was chosen');
    return chosen.value;
  };
  return {
    async text({ message, initial, example, check }) {
      const validate = (value: string | undefined) => check(value ?? '');
      const given = await text({
        message,
        output,
        validate,
        ...omitUndefined({ initialValue: initial, placeholder: example }),
      });
      return unlessCancelled<string>(given ?? '').trim();
    },
    async choose({ message, options, initial }) {
      const shown = options.map(optionOf);
      const given = await select<string>({ message, output, options: shown, ...omitUndefined({ initialValue: initial }) });
      return chosenValue(options, unlessCancelled<string>(given));
    },
    async pick({ message, options, initial }) {
      const shown = options.map(optionOf);
      const given = await multiselect<string>({
        message,
        output,
        options: shown,
        initialValues: initial,
        required: false,
        maxItems: MAX_VISIBLE_ITEMS,
      });
      return unlessCancelled<string[]>(given);
    },
    async confirm(message, initialValue) {
      return unlessCancelled<boolean>(await confirm({ message, output, initialValue }));
    },
    async during(activity, work) {
      // Clack's spinner is not used, because it exits the process on Ctrl-C and the answers would be lost.
      log.step(`${activity} ...`, { output });
      return unlessAborted(signal, work());
    },
    say(kind, message) {
      const print = { info: log.info, good: log.success, bad: log.warn }[kind];
      print(message, { output });
    },
  };
}
