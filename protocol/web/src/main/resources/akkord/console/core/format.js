// Numbers for people. What is not known is a dash.

const known = (format) => (value) => (value == null || Number.isNaN(+value) ? '–' : format(+value));
const digits = (value, length = 2) => String(value).padStart(length, '0');
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });

export const sum = (rows, of) => rows?.reduce((total, row) => total + Number(of(row) ?? 0), 0);
export const most = (rows, of) => rows?.reduce((largest, row) => Math.max(largest, of(row)), 0);
export const index = (rows, keyOf) => new Map(rows?.map((row) => [keyOf(row), row]));

export const count = known((value) => Math.round(value).toLocaleString('en'));
export const compact = known((value) => short.format(value < 10 ? value : Math.round(value)));
export const plural = (value, noun) => `${count(value)} ${noun}${+value === 1 ? '' : 's'}`;
export const rate = known((value) => `${compact(value)}/s`);
export const byteRate = known((value) => `${bytes(value)}/s`);

export const bytes = known((value) => {
  const power = Math.min(5, Math.floor(Math.log2(Math.max(1, value)) / 10));
  const scaled = value / 1024 ** power;
  return `${+scaled.toFixed(power && scaled < 100 ? 1 : 0)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'][power]}`;
});

export const duration = known((ms) => {
  const [size, unit] = [[864e5, 'd'], [36e5, 'h'], [6e4, 'min'], [1e3, 's']].find(([least]) => ms >= least) ?? [1, 'ms'];
  return `${+(ms / size).toFixed(ms / size < 10 ? 1 : 0)} ${unit}`;
});

export const clock = known((ms) => new Date(ms).toLocaleTimeString('en-GB'));

/** In the browser's zone; with the day unless it is today. */
export const time = known((ms) => {
  const at = new Date(ms);
  if (ms < 0 || Number.isNaN(+at)) return '–';
  if (at.toDateString() === new Date().toDateString()) return `${clock(ms)}.${digits(at.getMilliseconds(), 3)}`;
  return `${at.getFullYear()}-${digits(at.getMonth() + 1)}-${digits(at.getDate())} ${clock(ms)}`;
});
