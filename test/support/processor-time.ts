/** Returns the CPU time used by `work`, in milliseconds. Unlike wall time, it excludes other processes. */
export function processorMs(work: () => void): number {
  const start = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}
