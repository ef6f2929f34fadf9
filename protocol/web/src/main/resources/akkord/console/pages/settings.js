// The settings of a topic or a node.
import { call } from '../core/api.js';
import { bytes, duration } from '../core/format.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Field, Filter, matches } from '../parts/basics.js';
import { Dialog, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

function inWords(name, value) {
  const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? bytes : undefined;
  if (!format || value === '') return '';
  return value < 0 || value > Number.MAX_SAFE_INTEGER ? 'no limit' : format(value);
}

const meaning = (setting) => setting.documentation.replaceAll('`', '');

/** A topic's tab. */
export const Settings = ({ topic }) => html`
  <${SettingsTable} settings=${topic.config} scopes=${[{ source: 'topic' }]} empty="You may not see the settings of this topic."
      onAlter=${(change) => call('Topics/AlterConfig', { name: topic.name, ...change })} />`;

/**
 * `scopes` are the `{source, label}` at which a value can be set, the one that takes precedence first.
 * `onAlter({set, remove}, source)` makes a change.
 */
export function SettingsTable({ settings, scopes, onAlter, empty }) {
  const [text, setText] = useState('');
  const isChanged = (setting) => scopes.some((scope) => scope.source === setting.source);
  const rank = (setting) => (isChanged(setting) ? 0 : setting.source !== 'default' ? 1 : setting.readOnly ? 3 : 2);
  const rows = settings.filter((setting) => matches(setting.name, text)).sort((a, b) => rank(a) - rank(b));
  const change = (setting) => open(html`<${Change} setting=${setting} scopes=${scopes} onAlter=${onAlter} />`);
  const columns = [
    {
      title: 'Setting',
      of: (setting) => setting.name,
      show: (name, setting) => html`
        ${setting.readOnly ? html`<b class="name">${name}</b>` : html`<button class="title" onClick=${() => change(setting)}>${name}</button>`}
        <small class="minor">${meaning(setting)}</small>`,
    },
    {
      title: 'Value',
      of: (setting) => setting.value,
      show: (value, { name, sensitive, source }) => (sensitive && source !== 'default'
        ? html`<i class="quiet">secret</i>`
        : html`<span class="mono name">${value}</span><small>${inWords(name, value)}</small>`),
    },
    { title: 'From', of: (setting) => setting.source, show: (source, one) => html`<${Badge} tone=${isChanged(one) ? 'accent' : ''}>${source}<//>` },
  ];
  const hint = settings.some((setting) => setting.readOnly)
    ? 'Choose a coloured setting to change it. The others need the file and a restart.'
    : 'Choose a setting to change it.';
  return html`
    <${Card}>
      <header><${Filter} label="Filter settings" onText=${setText} /><small>${hint}</small></header>
      <${Table} columns=${columns} rows=${rows} empty=${text ? 'No such setting.' : empty} />
    <//>`;
}

function Change({ setting, scopes, onAlter }) {
  const { name } = setting;
  const current = scopes.find((scope) => scope.source === setting.source);
  const [typed, setTyped] = useState(setting.value);
  async function save({ value, inherit, scope = scopes[0].source }) {
    if (inherit) return onAlter({ remove: [name] }, setting.source).then(() => `${name} is the default again.`);
    await onAlter({ set: { [name]: value } }, scope);
    const isOverridden = current === scopes[0] && scope !== current.source;
    return `${name} is ${value}${isOverridden ? ', except on nodes with a value of their own, like this one' : ''}.`;
  }
  return html`
    <${Dialog} title=${name} action="Save" onSubmit=${save} onValues=${({ value }) => setTyped(value)}>
      <p class="quiet">${meaning(setting)}</p>
      <${Field} label="Value" hint=${inWords(name, typed)}><input name="value" defaultValue=${setting.value} /><//>
      ${scopes.length > 1 && html`
        <${Field} label="Set for">
          <select name="scope">
            ${scopes.map((scope) => html`<option value=${scope.source} defaultSelected=${scope === current}>${scope.label}</option>`)}
          </select>
        <//>`}
      ${current && html`<label class="row"><input type="checkbox" name="inherit" />Use the default instead</label>`}
    <//>`;
}
