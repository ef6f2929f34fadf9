// Plots the numbers of a result: as lines if it has a column of times, else as bars for the values of its first column.
import { compact, time } from '../core/format.js';
import { html } from '../core/view.js';
import { Card } from './basics.js';

const SERIES_MAX = 4;
const BARS_MAX = 20;

export const isNumber = ({ type }) => /^(int\d|float\d|numeric)$/.test(type);
const isTime = ({ type }) => /^(date|timestamp|timestamptz)$/.test(type);
const millis = (text) => Date.parse(text?.replace(' ', 'T').replace(/(T.*[+-]\d\d)$/, '$1:00'));

function Line({ name, points, tone }) {
  const values = points.map(([, value]) => value);
  const [bottom, top] = [Math.min(0, ...values), Math.max(0, ...values)];
  const [from, to] = [points[0][0], points.at(-1)[0]];
  const y = (value) => 100 - (100 * (value - bottom)) / (top - bottom || 1);
  const path = `M${points.map(([at, value]) => `${(100 * (at - from)) / (to - from || 1)},${y(value)}`).join('L')}`;
  return html`
    <${Card} title=${name}>
      <div class="chart">
        <div class="scale">${[top, (top + bottom) / 2, bottom].map((value) => html`<span>${compact(value)}</span>`)}</div>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="${name} over time">
          <path class="rule" d="M0,0H100M0,50H100M0,100H100" />
          <g class="line-${tone}"><path class="area" d="${path}V${y(0)}H0Z" /><path class="line" d=${path} /></g>
        </svg>
        <div class="times">${[from, to].map((at) => html`<span>${time(at).replace(/\.\d+$/, '')}</span>`)}</div>
      </div>
    <//>`;
}

function Bars({ name, points, tone }) {
  const top = Math.max(...points.map(([, value]) => Math.abs(value)));
  return html`
    <${Card} title=${name}>
      <div class="bars line-${tone}" role="img" aria-label="${name} as bars">
        ${points.map(([label, value]) => html`
          <span class="cell">${label ?? 'NULL'}</span><i style=${{ width: `${(100 * Math.abs(value)) / (top || 1)}%` }} />
          <span class="number">${value.toLocaleString('en')}</span>`)}
      </div>
    <//>`;
}

/** Shows nothing unless each row has a label or time of its own. `rows` have `values` as text. */
export function Plot({ columns, rows }) {
  const x = Math.max(0, columns.findLastIndex(isTime));
  if (rows.length < 2 || new Set(rows.map(({ values }) => values[x])).size < rows.length) return null;
  const overTime = isTime(columns[x]);
  if (!overTime && rows.length > BARS_MAX) return null;
  const series = columns.map((column, at) => [column, at])
    .filter(([column, at]) => at !== x && isNumber(column) && !column.name.startsWith('_'))
    .slice(0, SERIES_MAX)
    .map(([{ name }, at]) => ({
      name,
      points: rows.map(({ values }) => [overTime ? millis(values[x]) : values[x], parseFloat(values[at])])
        .filter(([label, value]) => Number.isFinite(value) && !Number.isNaN(label))
        .sort((a, b) => (overTime ? a[0] - b[0] : 0)),
    }))
    .filter(({ points }) => points.length > 1);
  return series.length > 0 && html`
    <div class="columns plots">${series.map((one, at) => html`<${overTime ? Line : Bars} ...${one} tone=${at % 2} />`)}</div>`;
}
