/** What spreadsheets take for the start of a formula, also behind invisible characters. */
const FORMULA = /^[\s\u200B-\u200F\u202A-\u202E\u2066-\u2069]*[=+\-@＝＋－＠]/;

/** Text that starts like a formula gets an apostrophe. In some locales, each semicolon starts a new cell. */
function cell(value: string | number): string {
  if (typeof value === 'number') return String(value);
  const text = value
    .split(';')
    .map((part) => (FORMULA.test(part) ? `'${part}` : part))
    .join(';');
  return /[",;\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export const csv = (rows: (string | number)[][]) => rows.map((row) => row.map(cell).join(',') + '\r\n').join('');

export function downloadCsv(name: string, rows: (string | number)[][]) {
  const link = document.createElement('a');
  // The byte order mark makes Excel read the file as UTF-8.
  link.href = URL.createObjectURL(new Blob(['\uFEFF', csv(rows)], { type: 'text/csv' }));
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}
