/** Runs `parse`, and exits with a one-line error if the arguments are invalid. */
export function orUsageError<Settings>(parse: () => Settings): Settings {
  try {
    return parse();
  } catch (error) {
    // Node's advice about positional arguments is misleading after a mistyped flag.
    const [cause] = (error as Error).message.split('. To specify');
    process.stderr.write(`${cause}; --help shows the options\n`);
    process.exit(2);
  }
}
