const quoted = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** A command line that is safe to paste. Options that are false or empty are left out, and a list repeats its option. */
export const command = (
  program: string,
  operands: string[],
  options: Record<string, string | string[] | boolean | undefined> = {},
) =>
  [
    program,
    ...operands.map(quoted),
    ...Object.entries(options).flatMap(([name, value]) =>
      !value ? [] : value === true ? `--${name}` : [value].flat().map((one) => `--${name}=${quoted(one)}`),
    ),
  ].join(' ');
