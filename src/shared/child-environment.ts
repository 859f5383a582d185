/** Returns the environment for a child process. */
export function childEnvironment(added: Readonly<NodeJS.ProcessEnv>): NodeJS.ProcessEnv {
  // biome-ignore lint/style/noProcessEnv: a child inherits every variable
  return { ...process.env, ...added };
}
