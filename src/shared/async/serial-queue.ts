/**
 * Runs asynchronous work one after the other, in the order of the calls, whether it succeeds or fails. Without it, the
 * slower of two reads of a file would take effect last, although it began first. Work with different keys runs
 * concurrently.
 */
export function serialQueue(): <Result>(
  work: () => Promise<Result>,
  key?: string,
) => Promise<Result> {
  const last = new Map<string, Promise<void>>();
  return (work, key = '') => {
    const done = (last.get(key) ?? Promise.resolve()).then(work);
    const forget = (): void => {
      if (last.get(key) === ended) last.delete(key);
    };
    const ended = done.then(forget, forget);
    last.set(key, ended);
    return done;
  };
}
