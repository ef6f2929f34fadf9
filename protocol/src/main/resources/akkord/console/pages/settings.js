import { call } from '../core/api.js';
import { bytes, duration } from '../core/format.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Field, Filter, matches } from '../parts/basics.js';
import { Dialog, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

const isOwn = (setting) => setting.source === 'topic';

function inWords(name, value) {
  const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? bytes : undefined;
  if (!format || value === '') return '';
  return value < 0 || value > Number.MAX_SAFE_INTEGER ? 'no limit' : format(value);
}

export function Settings({ topic }) {
  const [text, setText] = useState('');
  const rows = topic.config.filter((setting) => matches(setting.name, text)).sort((a, b) => isOwn(b) - isOwn(a));
  const columns = [
    {
      title: 'Setting',
      of: (setting) => setting.name,
      show: (name, setting) => html`
        <button class="title" onClick=${() => open(html`<${Change} topic=${topic.name} setting=${setting} />`)}>${name}</button>
        <small class="minor">${setting.documentation}</small>`,
    },
    {
      title: 'Value',
      of: (setting) => setting.value,
      show: (value, { name }) => html`<span class="mono">${value}</span><small>${inWords(name, value)}</small>`,
    },
    { title: 'From', of: (setting) => setting.source, show: (source, one) => html`<${Badge} tone=${isOwn(one) ? 'accent' : ''}>${source}<//>` },
  ];
  return html`
    <${Card}>
      <header><${Filter} label="Filter settings" onText=${setText} /><small>Choose a setting to change it.</small></header>
      <${Table} columns=${columns} rows=${rows} empty=${text ? 'No such setting.' : 'You may not see the settings of this topic.'} />
    <//>`;
}

function Change({ topic, setting }) {
  const { name } = setting;
  const [typed, setTyped] = useState(setting.value);
  async function save({ value, inherit }) {
    await call('Topics/AlterConfig', { name: topic, ...(inherit ? { remove: [name] } : { set: { [name]: value } }) });
    return `${name} is ${inherit ? 'the default again' : value}.`;
  }
  return html`
    <${Dialog} title=${name} action="Save" onSubmit=${save} onValues=${({ value }) => setTyped(value)}>
      <p class="quiet">${setting.documentation}</p>
      <${Field} label="Value" hint=${inWords(name, typed)}><input name="value" defaultValue=${setting.value} /><//>
      ${isOwn(setting) && html`<label class="row"><input type="checkbox" name="inherit" />Use the default instead</label>`}
    <//>`;
}
