/** The names of the many things, which the checks look for in a job's output. */
export function namesOf(size: number): string[] {
  return Array.from({ length: size }, (_, at) => `item${`${at}`.padStart(6, '0')}`);
}

/** One key for each name. Each has a folder of its own, so that there are many folders too. */
export function itemsOf(names: readonly string[], prefix: string, value = '"a usual value"') {
  return names.map((name) => ({ key: `${prefix}${name}/host`, value }));
}
