import { type Contender, type Outcome, race } from './abort.ts';

/** Like `race`, but also resolves with undefined after `ms`. */
export async function within<const Contenders extends readonly Contender[]>(
  ms: number,
  ...contenders: Contenders
): Promise<Outcome<Contenders[number]> | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), ms);
  });
  try {
    return await race(...contenders, timeout);
  } finally {
    clearTimeout(timer);
  }
}
