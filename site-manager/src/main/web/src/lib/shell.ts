const quoted = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** A command line that is safe to paste. Options that are false or empty are left out. */
export const command = (
  program: string,
  operands: string[],
  options: Record<string, string | boolean | undefined> = {},
) =>
  [
    program,
    ...operands.map(quoted),
    ...Object.entries(options).flatMap(([name, value]) =>
      !value ? [] : value === true ? `--${name}` : `--${name}=${quoted(value)}`,
    ),
  ].join(' ');
