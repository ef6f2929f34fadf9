// Where in the console one is. It is all behind the #, so that a page and its search can be linked to.
import { useListener } from './hooks.js';
import { useState } from './view.js';

export const link = (...path) => `#/${path.map(encodeURIComponent).join('/')}`;

export function go(to) {
  location.hash = to;
}

export function usePlace() {
  const [, setHash] = useState(location.hash);
  useListener(window, 'hashchange', () => setHash(location.hash));
  const [, path, query] = location.hash.match(/^#?\/?([^?]*)(.*)$/s);
  try {
    return { path: path.split('/').map(decodeURIComponent), query: Object.fromEntries(new URLSearchParams(query)) };
  } catch {
    return { path: [path], query: {} };
  }
}
