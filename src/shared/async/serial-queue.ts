/**
 * Runs async tasks one at a time in call order, even if some fail. This keeps a slow earlier task, such as a file read,
 * from overwriting a later result. Tasks with different keys run concurrently.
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
